package disk

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// Apply performs an operation at once, and injects no error into it. It serves a host that keeps the disk like the files of a real
// process, and needs operations for that which the process has not made. It cannot sync.
func (d *Disk) Apply(now clock.Instant, op *edge.DiskOp) (r edge.DiskResult) {
	p := d.newOp()
	p.op = *op
	for _, s := range op.Data {
		p.bytes += int64(s.Len())
	}
	d.isKilling = true // which spares it the errors
	d.perform(now, p, &r)
	d.isKilling = false
	d.release(p)
	return r
}

// CommitJournal makes all changes of directories stable.
func (d *Disk) CommitJournal() { d.commitJournal() }
