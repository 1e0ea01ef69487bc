package disk

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Goal: Apply works on a failing disk and leaves the fault in place, and a committed directory survives a power loss.
func TestApply(t *testing.T) {
	r := newDriver(constant(), 1)
	r.d.SetError(AllKinds, edge.ErrIO, 1e6)
	if res := r.d.Apply(r.now, &edge.DiskOp{Kind: edge.OpMkdir, Path: "logs"}); res.Err != edge.DiskOK {
		t.Fatalf("Apply has failed with %v", res.Err)
	}
	if res := r.do(edge.DiskOp{Kind: edge.OpMkdir, Path: "other"}); res.Err != edge.ErrIO {
		t.Fatalf("an ordinary operation has ended with %v, although the disk fails", res.Err)
	}
	r.d.SetError(AllKinds, edge.ErrIO, 0)
	r.d.CommitJournal()
	r.d.PowerLoss()
	if res := r.do(edge.DiskOp{Kind: edge.OpList, Path: "logs"}); res.Err != edge.DiskOK {
		t.Errorf("listing the committed directory: %v", res.Err)
	}
}
