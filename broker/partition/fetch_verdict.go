package partition

import (
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// FetchVerdict is what has been found out about an answer before the Step that
// consumes it: read as a leader's to a follower's fetch, and how far the CRCs of its
// batches are right. An answer does not say what it answers, so there are verdicts
// about others too; nobody asks for them.
type FetchVerdict struct {
	frame *edge.Buffer
	resp  wire.FetchResponse
	sound []soundRun // one for each slice of the answer, in its order
	next  int        // of sound
}

// soundRun is what a slice begins with: whole batches whose CRC is right.
type soundRun struct {
	slice       edge.Slice
	until       int32 // where the last of them ends
	batches     int32
	leaderEpoch int32 // the highest of the batches'
}

// answerBytesMin is the length of an answer to a follower's fetch that says nothing.
const answerBytesMin = 17

// Inspect reads an answer; it is false if this is no answer to a fetch.
func (v *FetchVerdict) Inspect(frame *edge.Buffer) bool {
	v.frame, v.sound, v.next = nil, v.sound[:0], 0
	if frame.Len() < answerBytesMin {
		return false // most others: heartbeats' and raft's
	}
	v.resp.Version = replicaFetchVersion
	head, _, _ := frame.Pieces()
	_, body, err := wire.ParseResponseHeader(head, wire.KeyFetch, replicaFetchVersion)
	if err != nil || v.resp.ReadFrame(frame, len(head)-len(body)) != nil {
		return false
	}
	for i := range v.resp.Topics {
		for j := range v.resp.Topics[i].Partitions {
			for _, s := range v.resp.Topics[i].Partitions[j].Slices {
				v.check(s)
			}
		}
	}
	v.frame = frame
	return true
}

func (v *FetchVerdict) check(s edge.Slice) {
	v.sound = append(v.sound, soundRun{slice: s, until: s.From})
	run := &v.sound[len(v.sound)-1]
	for rest := s.Bytes(); len(rest) > 0; {
		n := record.WholeBytes(rest)
		if n == 0 {
			return // whoever appends the batches says what is wrong
		}
		batch := record.Batch(rest[:n])
		epoch := batch.LeaderEpoch()
		if batch.CheckSharedCRC(s.Buffer, int(run.until)) != nil {
			return
		}
		run.until, run.batches, run.leaderEpoch = run.until+int32(n), run.batches+1, max(run.leaderEpoch, epoch)
		rest = rest[n:]
	}
}

// Sound is how many batches are known to have the right CRC.
func (v *FetchVerdict) Sound() (batches int) {
	for i := range v.sound {
		batches += int(v.sound[i].batches)
	}
	return batches
}

// soundUntil is where the batches end, from the beginning of a slice on, of which it
// is known that they are whole, have the right CRC and are of no later leader epoch.
// It is asked in the order of the answer.
func (v *FetchVerdict) soundUntil(s *edge.Slice, leaderEpoch int32) int32 {
	if v == nil {
		return s.From
	}
	for i := v.next; i < len(v.sound); i++ {
		if run := &v.sound[i]; run.slice == *s {
			v.next = i + 1
			if run.leaderEpoch <= leaderEpoch {
				return run.until
			}
			break
		}
	}
	return s.From
}

// decode returns a leader's answer, as the step's verdict has it if there is one.
func (f *fetcher) decode(c *step.Context, r *caller.Reply) (*wire.FetchResponse, error) {
	c.Out.Work.Followed += int32(len(f.parts))
	if v, _ := c.Verdict.(*FetchVerdict); v != nil && v.frame == r.Frame {
		return &v.resp, nil
	}
	f.resp.Version = replicaFetchVersion
	return &f.resp, f.resp.ReadFrame(r.Frame, r.BodyAt)
}
