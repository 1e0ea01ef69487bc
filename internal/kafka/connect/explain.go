package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// dialRecorder remembers the last connection that failed: the errors of the
// client do not always say which address it was.
type dialRecorder struct {
	lock sync.Mutex
	// place is the address and where it comes from.
	place string
	err   error
}

// OnBrokerConnect is kgo's hook for each attempt to connect and log in.
func (d *dialRecorder) OnBrokerConnect(meta kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil {
		return
	}
	d.lock.Lock()
	defer d.lock.Unlock()
	d.place, d.err = net.JoinHostPort(meta.Host, fmt.Sprint(meta.Port)), err
	if meta.NodeID >= 0 {
		d.place += fmt.Sprintf(", which the cluster advertises for broker %d", meta.NodeID)
	}
}

func (d *dialRecorder) last() (place string, err error) {
	d.lock.Lock()
	defer d.lock.Unlock()
	return d.place, d.err
}

// Explain sorts an error that came out of the client and says in one line which
// place it is about and what can be done. Errors that are sorted stay as they are, and so do
// those of files, such as stdout.
func (c *Client) Explain(err error) error {
	var sorted *problem.Problem
	var file *fs.PathError
	if err == nil || errors.As(err, &sorted) || errors.As(err, &file) {
		return err
	}
	err = problem.Cause(err)
	place, dialErr := c.dials.last()
	if place == "" {
		place = strings.Join(c.Seeds(), ",")
	}
	if refusal := c.loginRefusal(err); refusal != "" {
		return problem.Refused("broker %s: %s", place, refusal)
	}
	if out, ok := problem.FromKafka(err, "cluster", ""); ok {
		return out
	}
	if errors.Is(err, context.Canceled) {
		return err
	}
	// franz-go has no error values for these.
	if strings.Contains(err.Error(), "unknown broker") {
		return problem.Missing("that broker does not exist or is down; see brokerctl cluster health")
	}
	if strings.Contains(err.Error(), "broker is too old") || strings.Contains(err.Error(), "request key is unknown") {
		return problem.Refused("the brokers do not support this request")
	}
	// A deadline hides why nobody could be reached in that time.
	if dialErr != nil && (errors.Is(err, context.DeadlineExceeded) || !isConnectionError(err)) {
		err = dialErr
	}
	if c.reached && dialErr == nil && isTimeout(err) {
		return problem.Unreachable("the cluster did not complete it within %s; see brokerctl cluster health, or raise --timeout", c.Timeout())
	}
	reason, cure := c.diagnose(err)
	return problem.Unreachable("broker %s: %s; %s", place, reason, cure)
}

// loginRefusal says why a broker lets nobody in who logs in like this; empty if
// that is not what it said.
func (c *Client) loginRefusal(err error) string {
	switch {
	case errors.Is(err, kerr.SaslAuthenticationFailed) && strings.EqualFold(c.values.text("sasl-mechanism"), mskIAM):
		return "login refused: the AWS credentials are wrong or have expired, or their policy lacks kafka-cluster:Connect"
	case errors.Is(err, kerr.SaslAuthenticationFailed) && c.values.text("sasl-user") == "":
		return "login refused: the token has expired, is for another audience, or has no trusted signature"
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return "login refused: wrong user, password or mechanism (--sasl-mechanism)"
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return "login refused: this mechanism is not enabled; choose another with --sasl-mechanism"
	case errors.Is(err, kerr.IllegalSaslState):
		return "this listener does not use SASL; leave out the --sasl settings, or use another port"
	}
	return ""
}

// Reason is what went wrong with a connection, without place and cure.
func (c *Client) Reason(err error) string {
	reason, _ := c.diagnose(err)
	return reason
}

// isConnectionError says whether an error tells by itself what is wrong with a
// connection.
func isConnectionError(err error) bool {
	var dns *net.DNSError
	var operation *net.OpError
	var eof *kgo.ErrFirstReadEOF
	var header tls.RecordHeaderError
	var certificate *tls.CertificateVerificationError
	return errors.As(err, &dns) || errors.As(err, &operation) || errors.As(err, &eof) ||
		errors.As(err, &header) || errors.As(err, &certificate)
}

func isTimeout(err error) bool {
	var network net.Error
	return errors.Is(err, context.DeadlineExceeded) || errors.As(err, &network) && network.Timeout()
}

// alertOperation is the operation of an error by which crypto/tls reports what
// the peer said; its type is not exported.
const alertOperation = "remote error"

// endOfDial is in the text of a kgo.ErrFirstReadEOF whose connection ended in TLS's
// handshake; its kind is not exported.
const endOfDial = "immediately after a dial"

// diagnose says what went wrong with a connection, and the cure.
func (c *Client) diagnose(err error) (reason, cure string) {
	var dns *net.DNSError
	var header tls.RecordHeaderError
	var unknown x509.UnknownAuthorityError
	var host x509.HostnameError
	var eof *kgo.ErrFirstReadEOF
	var operation *net.OpError
	switch {
	case errors.As(err, &dns):
		return "the name " + dns.Name + " cannot be resolved", "check it in " + c.values["brokers"].Place + " and among the advertised listeners"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused", "is the broker running, and is this its address? (" + c.values["brokers"].Place + ")"
	case errors.Is(err, syscall.ECONNRESET): // brokerd and load balancers end so what they do not serve yet
		return "it reset the connection", "it may still be starting, or may not be a Kafka listener"
	case errors.As(err, &header), errors.As(err, &eof) && strings.Contains(eof.Error(), endOfDial):
		return "the listener does not use TLS", "leave out --tls or name the TLS port"
	case errors.As(err, &unknown) && c.values.text(envTrusted) != "":
		return "no trusted CA signed its certificate", "is " + envTrusted + " that of this cluster?"
	case errors.As(err, &unknown):
		return "its certificate is not signed by a trusted CA", "give the CA with --tls-ca"
	case errors.As(err, &host):
		return host.Error(), "connect to a host name in the certificate, or give --tls-server-name"
	case errors.As(err, &operation) && operation.Op == alertOperation:
		return operation.Err.Error(), "it may require a client certificate, or a different one: --tls-cert and --tls-key"
	case errors.As(err, &eof) && c.values.wantsTLS():
		return "it closed the connection at once", "it may require a login (--sasl-user)"
	case errors.As(err, &eof):
		return "it closed the connection at once", "it may require TLS (--tls) or a login (--sasl-user)"
	case errors.Is(err, io.EOF) && (c.values.text("sasl-user") != "" || c.values.text("sasl-mechanism") != ""):
		return "it closed the connection during the login", "check user, password and --sasl-mechanism"
	case isTimeout(err):
		if c.values.wantsTLS() {
			return "no response within " + c.Timeout().String(), "check that this is a TLS listener and that no firewall blocks it, or raise --timeout"
		}
		return "no response within " + c.Timeout().String(), "check the address and the firewall, or raise --timeout"
	}
	return err.Error(), "is this a Kafka listener without TLS or SASL?"
}
