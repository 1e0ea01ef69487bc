package simcluster

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// Goal: a disk is as fast as the file says, not to the next lower megabyte.
func TestDiskBandwidth(t *testing.T) {
	d := disk.New(*diskConfig(&spec.Disks{Bandwidth: 1_900_000}), 1)
	data := []edge.Slice{edge.NewBuffer(make([]byte, 1_900_000)).All()}
	d.Submit(0, &edge.DiskOp{Kind: edge.OpReplaceFile, Path: "f", Data: data}, disk.Thread{})
	if took := d.Next().Sub(0).Round(10 * time.Millisecond); took != time.Second {
		t.Errorf("1.9 MB at 1.9 MB/s take %v", took)
	}
}
