package deployment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

const (
	undoAttempts = 3
	undoPause    = time.Second
	// requestLimit bounds one admin request with its retries.
	requestLimit = 20 * time.Second
)

// HealingError says that a cluster is not as simrun has found it.
type HealingError struct {
	Problem error
	Journal string // the path of the journal, which has been kept
}

func (e *HealingError) Error() string { return strings.ReplaceAll(e.Problem.Error(), "\n", "; ") }

// heal undoes all that the journal has, and then deletes the journal. The error is a *HealingError.
func (s *session) heal() error {
	s.Say("healing the cluster")
	err, limit := s.healNodes(), s.Commands.Recovery
	if err != nil {
		limit = 0 // one attempt, so that the operator learns of the nodes at once
	}
	err = errors.Join(err, s.await(limit, s.deleteTopics))
	if err == nil && len(s.Faults) > 0 {
		err = s.await(limit, func() error { return errors.Join(s.checkInSync(), s.checkQuorum()) })
	}
	if err != nil {
		return &HealingError{err, s.file.path}
	}
	s.deleteGroups()
	s.Say("the cluster is healed")
	if err := os.Remove(s.file.path); err != nil {
		s.Say("its journal stays: " + err.Error())
	}
	return nil
}

// healNodes undoes the faults, the latest first. The cluster decides whether that has worked: a command may fail because it has nothing
// to undo, and may succeed without an effect.
func (s *session) healNodes() error {
	if len(s.Faults) == 0 {
		return nil
	}
	var failed error
	for attempt := range undoAttempts {
		failed = nil
		for _, f := range slices.Backward(s.Faults) {
			if !f.IsUndone {
				failed = errors.Join(failed, s.undo(f))
			}
		}
		if failed == nil {
			break
		}
		s.Say(failed.Error())
		if attempt < undoAttempts-1 && s.awaitNodes(s.Cluster.Nodes, undoPause) == nil {
			break
		}
	}
	limit := s.Commands.Recovery
	if failed != nil {
		limit = min(limit, s.Commands.Timeout)
	}
	err := s.awaitNodes(s.Cluster.Nodes, limit)
	if err == nil {
		return nil
	}
	return errors.Join(err, failed, s.reopenFaults())
}

// reopenFaults makes the next call heal the faults of the nodes that do not serve.
func (s *session) reopenFaults() error {
	return s.update(func() {
		for _, f := range s.Faults {
			f.IsUndone = f.IsUndone && len(s.observer.notServing(f.Nodes, time.Time{})) == 0
		}
	})
}

// deleteTopics returns nil once no broker that serves lists a topic of the journal.
func (s *session) deleteTopics() error {
	if len(s.Topics) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestLimit)
	defer cancel()
	deleted, err := kadm.NewClient(s.admin).DeleteTopics(ctx, s.Topics...)
	for _, t := range deleted.Sorted() {
		if !errors.Is(t.Err, kerr.UnknownTopicOrPartition) && err == nil {
			err = t.Err
		}
	}
	req := kmsg.NewPtrMetadataRequest()
	for _, name := range s.Topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	brokers := s.observer.servingBrokers()
	exists := func(broker int32) bool {
		m, err := req.RequestWith(ctx, s.admin.Broker(int(broker)))
		return err != nil || slices.ContainsFunc(m.Topics, func(t kmsg.MetadataResponseTopic) bool { return len(t.Partitions) > 0 })
	}
	// An error does not matter if the topics are gone: a user who may not create them may not delete them either.
	mayBePending := err != nil && !errors.Is(err, kerr.TopicAuthorizationFailed)
	if mayBePending || len(brokers) == 0 || slices.ContainsFunc(brokers, exists) {
		return errors.Join(fmt.Errorf("not deleted: %s", strings.Join(s.Topics, ", ")), err)
	}
	return nil
}

// deleteGroups only reports a failure. The groups' offsets have gone with the topics, so the coordinator forgets the groups by itself.
func (s *session) deleteGroups() {
	if len(s.Groups) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestLimit)
	defer cancel()
	admin := kadm.NewClient(s.admin)
	described, _ := admin.DescribeGroups(ctx, s.Groups...) // the deletion shows what matters
	for _, g := range described {
		leave := kmsg.NewPtrLeaveGroupRequest()
		leave.Group = g.Group
		for _, m := range g.Members { // of an interrupted run
			leave.Members = append(leave.Members, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID})
		}
		if len(leave.Members) > 0 {
			_, _ = leave.RequestWith(ctx, s.admin) // likewise
		}
	}
	deleted, _ := admin.DeleteGroups(ctx, s.Groups...)
	for _, name := range s.Groups {
		if result, isKnown := deleted[name]; !isKnown || result.Err != nil && !errors.Is(result.Err, kerr.GroupIDNotFound) {
			s.Say("the group " + name + " stays until its coordinator expires it")
		}
	}
}

// HealEarlier heals what an earlier call has left on the cluster with some addresses, and reports whether there was anything.
// It finds the journal by the addresses too, because the broker at an address may be the one that is down.
func HealEarlier(ctx context.Context, a Access, addresses []string) (hasHealed bool, err error) {
	entries, err := os.ReadDir(a.JournalDir)
	if errors.Is(err, os.ErrNotExist) || err == nil && len(entries) == 0 {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("look for a journal: %w", err)
	}
	id := identify(ctx, a, addresses)
	for _, entry := range entries {
		path := filepath.Join(a.JournalDir, entry.Name())
		if !strings.HasSuffix(path, journalSuffix) {
			continue
		}
		j, err := readJournal(path)
		switch {
		case err != nil && id != "" && path == journalPath(a.JournalDir, id):
			return false, err
		case err != nil:
		case id == j.Cluster.ID, id == "" && isAt(ctx, a, j.Cluster, addresses):
			return true, healJournal(a, path)
		}
	}
	return false, nil
}

// identify returns the id of the cluster at some addresses, or "" if no broker responds there.
func identify(ctx context.Context, a Access, addresses []string) string {
	const limit = 3 * time.Second
	ids := make(chan string, len(addresses))
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for _, address := range addresses {
		go func() { ids <- identifyOne(ctx, a, address) }()
	}
	for range addresses {
		if id := <-ids; id != "" {
			return id
		}
	}
	return ""
}

func identifyOne(ctx context.Context, a Access, address string) string {
	client, err := newClient(a.Login, []string{address})
	if err != nil {
		return ""
	}
	defer client.Close()
	m, err := brokersRequest().RequestWith(ctx, client.SeedBrokers()[0])
	if err != nil || m.ClusterID == nil {
		return ""
	}
	return *m.ClusterID
}

// isAt reports whether a cluster had a broker at one of some addresses, and no other cluster has taken its place.
func isAt(ctx context.Context, a Access, c *Cluster, addresses []string) bool {
	known := slices.Concat(c.addresses(), c.Seeds)
	if !slices.ContainsFunc(addresses, func(address string) bool { return slices.Contains(known, address) }) {
		return false
	}
	id := identify(ctx, a, c.addresses())
	return id == "" || id == c.ID
}

func healJournal(a Access, path string) error {
	file, err := lockJournal(path)
	if err != nil {
		return err
	}
	j, err := readJournal(path) // again, because its process may have ended only just now
	if err != nil {
		file.unlock()
		return err
	}
	s, err := newSession(a, file, *j)
	if err != nil {
		return err
	}
	defer s.Close()
	a.Say(fmt.Sprintf("an earlier run has ended without healing the cluster, after %s", plural.Of(len(j.Faults), "fault")))
	return s.heal()
}
