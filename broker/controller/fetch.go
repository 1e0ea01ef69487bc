package controller

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

const (
	// fetchesMax bounds the brokers that wait for news; the next one is answered
	// at once, without news, and asks again.
	fetchesMax = 1024
	// fetchBytesMax bounds the entries of one answer; one entry always fits.
	fetchBytesMax = 1 << 20
	// fetchWaitMax bounds what a broker may ask for.
	fetchWaitMax = 30 * time.Second
)

// noneOfOurs is the last offset of a broker whose metadata is of another log: it gets all.
const noneOfOurs = int64(-1)

// metadataFetch is a broker's long poll that waits for a commit.
type metadataFetch struct {
	id       conn.RequestID
	last     int64 // the offset that the broker has, of our log
	deadline clock.Instant
}

// fetch serves the committed log to brokers. Only the active controller does:
// it has applied all that any controller before it may have shown.
func (k *Controller) fetch(c *step.Context, r *conn.Request) {
	var req meta.FetchRequest
	if err := req.ReadFrom(r.Body); err != nil || r.Version != 0 {
		c.Logf(edge.Warn, "controller: metadata fetch from %s: version %d: %v", r.Peer, r.Version, err)
		k.responder.Disconnect(c, r.ID)
		return
	}
	if req.LogID != (meta.LogID{}) && req.LogID != k.image.LogID {
		req.LastOffset = noneOfOurs
	}
	wait := min(millis(int64(req.MaxWaitMillis)), fetchWaitMax)
	if k.active == nil || k.halted || req.LastOffset < k.applied || wait <= 0 || len(k.fetches) >= fetchesMax {
		k.answerFetch(c, r.ID, req.LastOffset)
		return
	}
	k.fetches = append(k.fetches, metadataFetch{r.ID, req.LastOffset, c.Now.Add(wait)})
	k.armFetchTimer(c)
}

// answerFetches answers those of the fetches that wait for which something holds.
func (k *Controller) answerFetches(c *step.Context, which func(f metadataFetch) bool) {
	k.fetches = slices.DeleteFunc(k.fetches, func(f metadataFetch) bool {
		over := which(f)
		if over {
			k.answerFetch(c, f.id, f.last)
		}
		return over
	})
}

func (k *Controller) fetchTimer(c *step.Context) {
	k.answerFetches(c, func(f metadataFetch) bool { return f.deadline <= c.Now })
	k.armFetchTimer(c)
}

func (k *Controller) armFetchTimer(c *step.Context) {
	earliest := clock.Never
	for i := range k.fetches {
		earliest = min(earliest, k.fetches[i].deadline)
	}
	if earliest != clock.Never {
		c.Timers.Set(timer.ID{Owner: step.OwnerController, Kind: timerFetch}, earliest)
	}
}

func (k *Controller) answerFetch(c *step.Context, id conn.RequestID, last int64) {
	resp := meta.FetchResponse{Controller: k.quorum.leader, Epoch: k.Term(), Committed: k.applied}
	switch {
	case k.active == nil:
		resp.ErrorCode = errcode.NotController
	case last < k.applied:
		k.fillFetch(&resp, last)
	}
	head := resp.AppendTo(k.responder.ResponseHead(id, c.Out.Head()))
	k.responder.RespondEncoded(c, id, edge.Send{Head: head})
}

func (k *Controller) fillFetch(resp *meta.FetchResponse, last int64) {
	first, err := k.quorum.storage.FirstIndex()
	must(err)
	if last < int64(first)-1 {
		// The last checkpoint, and what came after: to encode the image takes a third of a
		// second for 100,000 partitions, and all brokers may ask at the same time.
		checkpoint, err := k.quorum.storage.Snapshot()
		must(err)
		if resp.Snapshot = checkpoint.GetData(); len(resp.Snapshot) == 0 { // there is none yet
			resp.Snapshot = k.image.AppendTo(nil)
			return
		}
		if last = int64(checkpoint.GetMetadata().GetIndex()); last == k.applied {
			return
		}
	}
	entries, err := k.quorum.storage.Entries(uint64(last)+1, uint64(k.applied)+1, fetchBytesMax)
	must(err)
	for _, e := range entries {
		resp.Batches = append(resp.Batches, meta.FetchedBatch{
			Offset: int64(e.GetIndex()), Epoch: int32(e.GetTerm()), Data: e.GetData(),
		})
	}
}
