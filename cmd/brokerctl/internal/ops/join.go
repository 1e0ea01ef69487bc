package ops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// ReaderMark begins the metadata of each offset that brokerctl consume commits. It tells a group that only brokerctl reads
// with from the group of an application.
const ReaderMark = "brokerctl"

func isReadersCommit(commit kadm.Offset) bool { return strings.HasPrefix(commit.Metadata, ReaderMark) }

// ConfirmJoin must precede reading as a member of a group. It asks only if an application uses the group, because the
// group's offsets then move past records that the application has not received.
// It returns the group, and whether it exists.
func (s *Session) ConfirmJoin(name string, topics []string) (group survey.Group, exists bool, err error) {
	err = s.confirm(func() ([]Loss, error) {
		group, err = s.GroupLag(name)
		exists = err == nil
		if !exists && problem.StatusOf(err) != problem.StatusMissing {
			return nil, err
		}
		return s.joinLosses(group, topics), nil
	})
	return group, exists, err
}

func (s *Session) joinLosses(group survey.Group, topics []string) []Loss {
	ownID, _ := s.client.OptValue("ClientID").(string)
	var others []string
	for _, m := range group.Members {
		if m.ClientID != ownID {
			others = lists.AppendNew(others, m.ClientID)
		}
	}
	isForeign := func(p kadm.GroupMemberLag) bool {
		return slices.Contains(topics, p.Topic) && p.Commit.At >= 0 && !isReadersCommit(p.Commit)
	}
	effect := Effect{What: "The group's own consumers will never receive the records that are printed here."}
	switch {
	case len(others) > 0:
		effect.Amount = Amount{Text: "They are: " + nameList(others) + ".", Items: itemsOf("client", others...)}
	case group.Type() != survey.TypeShare && slices.ContainsFunc(group.Lag.Sorted(), isForeign): // a share group's offsets have no metadata
		effect.Amount.Text = "None is running, but the group has offsets that brokerctl consume has not committed."
	default:
		return nil
	}
	return []Loss{{Name: group.Group, Action: fmt.Sprintf("reading as a member of group %q", group.Group), Effects: []Effect{effect}}}
}
