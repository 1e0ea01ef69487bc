package realfault

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// hit are the parties whom a fault of the network hits, by the names of the network:
// nodes, clients, or a zone with all of both.
func (f *Injector) hit(ctx context.Context, t *spec.Target) (out []string, err error) {
	switch t.Kind {
	case spec.TargetZone:
		out = f.parties([]string{t.Zone})
	case spec.TargetClients:
		out = f.clientsOf(t)
	default:
		nodes, err := f.processesOf(ctx, t)
		if err != nil {
			return nil, err
		}
		for _, n := range nodes {
			out = append(out, n.Party())
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("%s matches no node or client", t.Text)
	}
	return out, nil
}

// holdRPC keeps one kind of request back between two ends that are found when it
// begins. A proxy knows it by the API key in the frame's header.
func (f *Injector) holdRPC(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		keys := spec.As[spec.HoldRPC](e.Action)
		from, err := f.hit(ctx, &keys.From)
		if err != nil {
			return "", nil, err
		}
		to, err := f.hit(ctx, &keys.To)
		if err != nil {
			return "", nil, err
		}
		release := f.Network.Hold(e.APIKey(), proxy.Between(from, to, "from"))
		return fmt.Sprintf("%s %s → %s", keys.API, strings.Join(from, ","), strings.Join(to, ",")),
			heals(release, timeline.NoEffect(fmt.Sprintf("%s sent %s no %s", keys.From.Text, keys.To.Text, keys.API))), nil
	}
}

// dns lets lookups fail for a while, or gives parties other addresses.
func (f *Injector) dns(e *plan.Event) timeline.Action {
	return f.onParties(e, func(parties []string, target string) (func() error, error) {
		if e.ChangeIP() {
			if f.Network.Move(parties) == 0 {
				return nil, timeline.NoEffect(target + " had no connection")
			}
			return nil, nil
		}
		f.Timeline.Note("A failed DNS lookup appears as a connection that stays silent for ten seconds and is then reset.")
		return heals(f.Network.FailLookups(parties), timeline.NoEffect(target+" made no DNS lookup")), nil
	})
}

// resetConnections ends every connection of the parties.
func (f *Injector) resetConnections(e *plan.Event) timeline.Action {
	return f.onParties(e, func(parties []string, target string) (func() error, error) {
		met := 0
		for _, p := range parties {
			met += f.Network.Reset(p)
		}
		if met == 0 {
			return nil, timeline.NoEffect(target + " had no connection")
		}
		return nil, nil
	})
}

// growLimit bounds how long added partitions may take to have leaders.
const growLimit = time.Minute

// alterTopic changes the properties of a topic.
func (f *Outside) alterTopic(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		keys := spec.As[spec.AlterConfig](e.Action)
		return e.Change(), nil, f.Admin.SetConfig(ctx, kmsg.ConfigResourceTypeTopic, keys.Topic, keys.Config)
	}
}

// deleteRecords deletes the oldest records of a partition, until every replica that is
// alive has followed.
func (f *Outside) deleteRecords(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		keys := spec.As[spec.DeleteRecords](e.Action)
		topic, index, _ := spec.ParsePartition(keys.Partition)
		before := kadm.Offsets{}
		before.AddOffset(topic, index, keys.Offset, -1)
		return e.Change(), nil, f.Admin.Until(ctx, "delete_records "+e.Change(), func(ctx context.Context, _ *kadm.Metadata) (bool, error) {
			answers, err := kadm.NewClient(f.Admin.Client).DeleteRecords(ctx, before)
			if err == nil {
				err = answers.Error()
			}
			return err == nil, err
		})
	}
}

// addPartitions lets a topic grow, and waits until it has.
func (f *Outside) addPartitions(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		ctx, cancel := context.WithTimeout(ctx, growLimit)
		defer cancel()
		req := kmsg.NewPtrCreatePartitionsRequest()
		req.TimeoutMillis = int32(growLimit / time.Millisecond)
		t := kmsg.NewCreatePartitionsRequestTopic()
		keys := spec.As[spec.AddPartitions](e.Action)
		t.Topic, t.Count = keys.Topic, int32(keys.Partitions)
		req.Topics = append(req.Topics, t)
		resp, err := req.RequestWith(ctx, f.Admin.Client)
		if err != nil {
			return "", nil, fmt.Errorf("request %d partitions for %s: %w", keys.Partitions, keys.Topic, err)
		}
		for _, t := range resp.Topics {
			// A second attempt is refused where the answer to the first was lost.
			if err := kerr.ErrorForCode(t.ErrorCode); err != nil && err != kerr.InvalidPartitions { //nolint:errorlint // franz-go's own values
				return "", nil, fmt.Errorf("request %d partitions for %s: %w", keys.Partitions, keys.Topic, err)
			}
		}
		for {
			m, err := f.Admin.Metadata(ctx)
			if err == nil && led(m, keys.Topic, int(keys.Partitions)) {
				return e.Change(), nil, nil
			}
			if !wait.Sleep(ctx, 100*time.Millisecond) {
				return "", nil, fmt.Errorf("%s did not have %d partitions with leaders within %v", keys.Topic, keys.Partitions, growLimit)
			}
		}
	}
}

// led tells whether a topic has so many partitions, each with a leader.
func led(m *kmsg.MetadataResponse, topic string, count int) bool {
	leaders := 0
	for _, t := range m.Topics {
		if t.Topic == nil || *t.Topic != topic {
			continue
		}
		for _, p := range t.Partitions {
			if p.Leader >= 0 {
				leaders++
			}
		}
	}
	return leaders >= count
}
