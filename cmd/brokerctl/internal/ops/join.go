package ops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/lists"
	"github.com/windtunnel/windtunnel/internal/survey"
)

// ReaderMark begins the metadata of each offset that brokerctl consume commits. It tells a group that only brokerctl reads
// with from the group of an application.
const ReaderMark = "brokerctl"

func isReadersCommit(commit kadm.Offset) bool { return strings.HasPrefix(commit.Metadata, ReaderMark) }

// ConfirmJoin must precede reading as a member of a group. It asks only if an application uses the group, because the
// group's offsets then move past records that the application has not received.
func (s *Session) ConfirmJoin(group survey.Group, topics []string) error {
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
		effect.Amount = "They are: " + nameList(others) + "."
	case group.Type() != survey.TypeShare && slices.ContainsFunc(group.Lag.Sorted(), isForeign): // a share group's offsets have no metadata
		effect.Amount = "None is running, but the group has offsets that brokerctl consume has not committed."
	default:
		return nil
	}
	return s.confirm(Loss{Name: group.Group, Action: fmt.Sprintf("reading as a member of group %q", group.Group), Effects: []Effect{effect}})
}
