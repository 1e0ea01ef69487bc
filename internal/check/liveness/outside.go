package liveness

import (
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Outside is the Cluster of a driver that knows nothing but the history.
type Outside struct{ History *history.History }

// Backlog implements Cluster.
func (o Outside) Backlog(g *history.Group) (Backlog, bool) {
	for at := range o.History.PartitionsOf(g) {
		if unread := o.History.UnreadIn(g, at); unread > 0 {
			end := o.History.Partition(at).AckedEnd
			return Backlog{Partition: at, Position: end - unread, End: end, Unfinished: unread}, true
		}
	}
	return Backlog{}, false
}

// GroupObstacle implements Cluster.
func (Outside) GroupObstacle(*history.Group, lin.Partition) Obstacle { return Obstacle{} }

// ProducerObstacle implements Cluster.
func (Outside) ProducerObstacle(int32, lin.Partition) Obstacle { return Obstacle{} }
