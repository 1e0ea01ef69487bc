package controller

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Goal: what the controller does depends on who asks, also for somebody else; delegation
// tokens are given to those who may have them, and end; quotas are altered entity by
// entity, and outlive a restart. Method: transcripts of requests, written as the JSON of
// kmsg's structs, from principals; of the answers, the error codes are shown with the
// items they are about.
func TestSecurity(t *testing.T) {
	for _, about := range []string{"security", "delegation_tokens", "client_quotas"} {
		t.Run(about, func(t *testing.T) { datadriven.RunTest(t, "testdata/"+about, (&guarded{t: t}).run) })
	}
}

type guarded struct {
	t      *testing.T
	w      *world
	secret string
	tokens []string // the HMACs of those that were made, which requests name $1, $2, ..
}

// boot gives the node what delegation tokens need, before it is active.
func (s *guarded) boot() {
	s.w.nodes[0].k.cfg.Tokens = config.DelegationTokens{Secret: sasl.TokenSecret(s.secret), MaxLifetimeMillis: 100_000, ExpiryMillis: 30_000, CheckIntervalMillis: 5_000}
	s.w.run(3 * time.Second)
}

func (s *guarded) run(t *testing.T, d *datadriven.TestData) string {
	switch d.Cmd {
	case "cluster":
		s.w, s.secret = newWorld(t, 7, 1), text(d, "secret")
		s.boot()
		return ""
	case "authorizer":
		s.w.nodes[0].k.SetGate(security.NewGate([]security.Principal{security.User("broker")}, false))
		return ""
	case "restart": // a checkpoint has been written meanwhile, or the log is replayed
		s.w.crash(0)
		s.w.boot(0)
		s.boot()
		return ""
	case "after": // TIME that passes
		span, err := time.ParseDuration(d.CmdArgs[0].Key)
		if err != nil {
			t.Fatal(err)
		}
		s.w.run(span)
		return ""
	case "image":
		return s.image()
	}
	req := requestNamed(t, d.Cmd)
	var version int16
	d.MaybeScanArgs(t, "v", &version)
	req.SetVersion(version)
	input := d.Input
	for _, topic := range s.w.nodes[0].k.Image().Topics {
		id, _ := json.Marshal(topic.ID)
		input = strings.ReplaceAll(input, "id-of-"+topic.Name, string(id))
	}
	for i, mac := range s.tokens {
		input = strings.ReplaceAll(input, fmt.Sprintf("$%d", i+1), mac)
	}
	if err := json.Unmarshal([]byte(input), req); input != "" && err != nil {
		t.Fatal(err)
	}
	n := s.w.nodes[0]
	who := security.User(text(d, "as"))
	who.ByToken = d.HasArg("token")
	n.peer = security.NewSession(who, "client")
	if by := text(d, "by"); by != "" { // as is whom the broker speaks for
		body := req.AppendTo(wire.AppendRequestHeader(nil, &wire.RequestHeader{Key: req.Key(), Version: version, CorrelationID: 7},
			wire.IsFlexible(req.Key(), version)))
		envelope := kmsg.NewPtrEnvelopeRequest()
		envelope.RequestData, envelope.RequestPrincipal = body, security.AppendPrincipal(nil, n.peer.Principal)
		n.peer = security.NewSession(security.User(by), "broker-host")
		resp := n.call(envelope).(*kmsg.EnvelopeResponse)
		if resp.ErrorCode != 0 {
			return "envelope: " + kerr.TypedErrorForCode(resp.ErrorCode).Message + "\n"
		}
		correlation, inner, err := wire.ParseResponseHeader(resp.ResponseData, req.Key(), version)
		out := req.ResponseKind()
		if err != nil || correlation != 7 || out.ReadFrom(inner) != nil {
			t.Fatalf("envelope: correlation %d, %v", correlation, err)
		}
		return codes(t, out)
	}
	resp := n.call(req)
	if created, ok := resp.(*kmsg.CreateDelegationTokenResponse); ok && created.ErrorCode == 0 {
		s.tokens = append(s.tokens, base64.StdEncoding.EncodeToString(created.HMAC))
	}
	return codes(t, resp)
}

func requestNamed(t *testing.T, name string) kmsg.Request {
	for key := range int16(kmsg.MaxKey) {
		if strings.EqualFold(kmsg.NameForKey(key), strings.ReplaceAll(name, "-", "")) {
			return kmsg.RequestForKey(key)
		}
	}
	t.Fatalf("there is no request %q", name)
	return nil
}

// codes lists what has an error code in a response, or should have had one.
func codes(t *testing.T, resp kmsg.Response) string {
	b, err := json.Marshal(resp)
	if err != nil {
		t.Fatal(err)
	}
	var tree map[string]any
	if err := json.Unmarshal(b, &tree); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if wait, _ := tree["ThrottleMillis"].(float64); wait != 0 {
		fmt.Fprintf(&out, "silent for %v ms\n", wait)
	}
	listCodes(&out, "", tree)
	return out.String()
}

func listCodes(out *strings.Builder, what string, tree map[string]any) {
	for _, name := range []string{"Topic", "ResourceName", "User", "Principal"} {
		if v, ok := tree[name].(string); ok {
			what += " " + v
		}
	}
	if code, ok := tree["ErrorCode"].(float64); ok {
		said := "ok"
		if code != 0 {
			said = kerr.TypedErrorForCode(int16(code)).Message
		}
		if message, ok := tree["ErrorMessage"].(string); ok {
			said += ": " + message
		}
		fmt.Fprintf(out, "%s: %s\n", strings.TrimSpace(what), said)
	}
	for _, name := range slices.Sorted(maps.Keys(tree)) {
		items, _ := tree[name].([]any)
		for _, item := range items {
			if inner, ok := item.(map[string]any); ok {
				listCodes(out, what, inner)
			}
		}
	}
}

func (s *guarded) image() string {
	var b strings.Builder
	image := s.w.nodes[0].k.Image()
	for _, t := range image.Topics {
		fmt.Fprintf(&b, "topic %s\n", t.Name)
	}
	for i := range image.ACLs {
		fmt.Fprintf(&b, "%v\n", &image.ACLs[i])
	}
	for _, u := range image.ScramUsers {
		fmt.Fprintf(&b, "user %s %s iterations %d\n", u.Name, u.Mechanism, u.Credential.Iterations)
	}
	for _, token := range image.Tokens {
		number := 1 + slices.IndexFunc(s.tokens, func(mac string) bool {
			return mac == base64.StdEncoding.EncodeToString(sasl.TokenSecret(s.secret).HMAC(token.ID))
		})
		fmt.Fprintf(&b, "token $%d of %s for %s, renewed by %v, lasts %ds, at most %ds\n", number, token.Owner, token.Requester,
			token.Renewers, (token.Expires-token.Issued)/1000, (token.Max-token.Issued)/1000)
	}
	for i := range image.ClientQuotas {
		q := &image.ClientQuotas[i]
		fmt.Fprintf(&b, "%s %v", q.Key, q.Value)
		for _, kind := range quota.Parts {
			if n := q.Part(kind); n.Given {
				fmt.Fprintf(&b, ", %s %q", kind, n.Text)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// Goal: the credential that AlterUserScramCredentials stores lets in whoever
// knows the password that the client salted.
func TestStoredCredentialsLetIn(t *testing.T) {
	w := newWorld(t, 7, 1)
	w.run(3 * time.Second)
	req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	u := kmsg.NewAlterUserSCRAMCredentialsRequestUpsertion()
	u.Name, u.Mechanism, u.Iterations, u.Salt = "alice", int8(sasl.SHA256), 4096, []byte("salt")
	// The salted password of "secret", as a client computes it (RFC 5802, Hi).
	want := sasl.NewScramCredential(sasl.SHA256, "secret", "salt", 4096)
	u.SaltedPassword = saltedPassword(t, "secret", "salt")
	req.Upsertions = append(req.Upsertions, u)
	w.active().call(req)
	got := w.active().k.Image().ScramCredential("alice", sasl.SHA256)
	if got == nil || *got != want {
		t.Fatalf("stored %+v, want %+v", got, want)
	}
}

// Goal: every request that dispatch knows is asked about. Method: somebody
// without rights sends an empty one of each; whatever is neither refused as a
// whole nor about items must be listed here.
func TestNoRequestGoesUnasked(t *testing.T) {
	w := newWorld(t, 7, 1)
	w.run(3 * time.Second)
	k := w.nodes[0].k
	k.SetGate(security.NewGate(nil, false))
	byItem := []kmsg.Key{kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs,
		kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken} // by whose token it is
	for key := range int16(kmsg.MaxKey) {
		if !handled(key) || slices.Contains(byItem, kmsg.Key(key)) {
			continue
		}
		change := &change{k: k, image: k.image, session: security.NewSession(security.User("eve"), "h")}
		if _, refused := change.authorize(kmsg.RequestForKey(key)); !refused {
			t.Errorf("%s is carried out for everybody", kmsg.NameForKey(key))
		}
		if op := clusterOperation(kmsg.Key(key)); op != acl.Alter && op != acl.ClusterAction && op != acl.Describe && op != acl.AlterConfigs {
			t.Errorf("%s: %s", kmsg.NameForKey(key), op)
		}
	}
}

func saltedPassword(t *testing.T, password, salt string) []byte {
	key, err := pbkdf2.Key(sha256.New, password, []byte(salt), 4096, sha256.Size)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// A forwarded request that cannot be read ends with an error in its envelope: the
// connection is the broker's, for the requests of all of its clients.
func TestUnreadableRequestInAnEnvelope(t *testing.T) {
	w := newWorld(t, 7, 1)
	w.run(3 * time.Second)
	n := w.nodes[0]
	n.peer = security.NewSession(security.User("broker"), "broker-host")
	for _, body := range [][]byte{{0xff}, make([]byte, wire.StructureBytesMin+1)} {
		envelope := kmsg.NewPtrEnvelopeRequest()
		envelope.RequestPrincipal = security.AppendPrincipal(nil, security.User("eve"))
		envelope.RequestData = append(wire.AppendRequestHeader(nil, &wire.RequestHeader{Key: int16(kmsg.CreateTopics), Version: 7}, true), body...)
		if resp := n.call(envelope).(*kmsg.EnvelopeResponse); resp.ErrorCode != kerr.InvalidRequest.Code {
			t.Errorf("a body of %d bytes: %v", len(body), kerr.ErrorForCode(resp.ErrorCode))
		}
	}
}

// Goal: what somebody types into a tool, such as the id of a topic or a delegation token, is not taken
// for a flag. Method: of that many random ids hundreds would begin with a dash.
func TestIDsAreNoFlags(t *testing.T) {
	c := &change{c: &step.Context{Random: rand.New(rand.NewPCG(1, 1))}}
	for range 20_000 {
		if id := sasl.NewTokenID(c.uuid()); id[0] == '-' {
			t.Fatal(id)
		}
	}
}
