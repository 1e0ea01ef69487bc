package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// RefuseWrite is the fault refuse_write.
type RefuseWrite struct {
	Topic string `key:"topic" need:"yes" doc:"the topic."`
}

func init() {
	defineVerb(&RefuseWrite{}, Verb{
		Name: "refuse_write", noun: "refused write", lasts: required,
		Example: "{ at: 10s, for: 1s, when: before_produce, fault: refuse_write, topic: orders }",
		doc: "The next write of your own program to a topic is not stored, and gets UNKNOWN_SERVER_ERROR, which clients do not retry. " +
			"The fault waits for that write as long as 'for' says.",
	})
}

func (*RefuseWrite) traits(*Event) Trait { return NeedsOwnProgram | KeepsReplicas }

func (r *RefuseWrite) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	return l.checkWorkTopic(s, r.Topic, path+"/topic")
}
