package drill

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Goal: a drill hits the broker whose loss stops the cluster. An extreme drill stops it anyway, and hits the records instead.
func TestWorstBrokerOfEachKind(t *testing.T) {
	s := load(t, "zones: [a, b, c], controllers: { nodes: [b], combined_with: [broker-2] }, brokers: 3",
		"replication.factor: 2, replicas: [[3, 1]], config: { min.insync.replicas: 1 }")
	for kind, want := range map[Kind]string{Outage: "broker-2", Extreme: "broker-3"} {
		if got := (&Drill{Kind: kind}).worstBroker(s).Name; got != want {
			t.Errorf("a drill of the kind %s hits %s, want %s", kind, got, want)
		}
	}
}

// Goal: a fault of the other brokers leaves the controllers alone, so that an election is still possible.
func TestOtherBrokersAreNoControllers(t *testing.T) {
	s := usual(t, "")
	if got := strings.Join(placeholdersOf(s, s.Cluster.Nodes()[0])["$other_brokers"].words, " "); got != "broker-2 broker-3" {
		t.Error(got)
	}
}

func ownDrillWith(t *testing.T, line string) *Drill {
	t.Helper()
	drills, err := Parse([]byte(ownDrill+"    "+line+"\n"), "own.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return drills[0]
}

// Goal: a drill hits consumers if it aims at any other clients than the producers.
func TestHitsConsumers(t *testing.T) {
	for target, want := range map[string]bool{"nodes: $broker": false, "clients: $producers": false, "clients: $consumers": true} {
		if got := ownDrillWith(t, "timeline: [{ at: 1s, fault: kill, target: { "+target+" } }]").HitsConsumers(); got != want {
			t.Errorf("%s: got %v, want %v", target, got, want)
		}
	}
}

// Goal: only an optional event without a target is left out. A drill is skipped if it loses any other event, or all that it does.
func TestWhichEventsAreLeftOut(t *testing.T) {
	const (
		present  = "{ target: $present }"
		optional = "{ target: $absent, optional: true }"
		skipped  = "skipped"
		refused  = "refused"
	)
	words := map[string]Word{"$present": {Text: "one"}, "$absent": {Lacking: "there is none"}}
	for keys, want := range map[string]string{
		"timeline: []": "",
		"timeline: [" + present + ", " + optional + "]":                         "one",
		"timeline: [" + present + ", { target: $absent }]":                      skipped,
		"timeline: [" + present + ", { target: $misspelt, optional: true }]":    refused,
		"timeline: [" + optional + "]":                                          skipped,
		"timeline: [" + optional + "]\n    load: { at: 1s, for: 1s, times: 2 }": "",
	} {
		var got string
		switch timeline, err := ownDrillWith(t, keys).Fill(words); {
		case errors.As(err, new(NotApplicable)):
			got = skipped
		case err != nil:
			got = refused
		default:
			for _, event := range timeline.Values {
				got += event.Get("target").Text
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}

// Goal: a file with a mistake is refused whole, so that a check never passes with fewer or weaker drills than the user has written.
func TestNoMistakeIsDropped(t *testing.T) {
	const surge = ownDrill + "    load: { at: 1s, for: 1s, times: 100 }\n"
	if _, _, err := applyFile(t, surge); err != nil {
		t.Fatal(err)
	}
	deepList := strings.Repeat("[", 2*yamltree.DepthMax) + strings.Repeat("]", 2*yamltree.DepthMax)
	for name, text := range map[string]string{
		"a surge that adds no load":    strings.Replace(surge, "100", "1", 1),
		"a word that is no boolean":    surge + "    outlasts_lag: ture\n",
		"a malformed second document":  surge + "---\ndrills: [\n",
		"a list that is nested deeply": surge + "    timeline: " + deepList + "\n",
	} {
		if drills, err := Parse([]byte(text), "own.yaml"); err == nil {
			t.Errorf("%s is accepted, with %d drills", name, len(drills))
		}
	}
	for name, text := range map[string]string{
		"a misspelt placeholder beside a tag": surge + "    needs: !!str $consumer\n",
		"an endless drill without a timeline": strings.Replace(surge, "9s", "1000000h", 1),
	} {
		if _, _, err := applyFile(t, text); err == nil || !strings.Contains(err.Error(), "drill a: ") {
			t.Errorf("%s: got %v, want an error that names the drill", name, err)
		}
	}
}

// Goal: a combined node counts once towards the length of a rolling restart.
func TestRollOfCombinedNodes(t *testing.T) {
	s := load(t, "zones: [a, b, c], controllers: { nodes: [b], combined_with: [broker-2] }, brokers: 3",
		"replication.factor: 3")
	if got := applied(t, "rolling-restart", s).Duration; got != (10+3*11)*time.Second {
		t.Errorf("the drill lasts %s", got)
	}
}
