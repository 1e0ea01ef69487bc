package controller

import "github.com/windtunnel/windtunnel/broker/step"

// KRaft's leader writes to its log even if nothing changes (KIP-835), and syncs the log in the thread that serves the other voters.
// So a disk that stalls for controller.quorum.fetch.timeout.ms costs even an idle controller its leadership.

func (k *Controller) followsKRaft() bool { return k.followsKafka() && !k.cfg.Broker.ZooKeeper }

func (k *Controller) armIdleTimer(c *step.Context) {
	if interval := k.cfg.Broker.MetadataMaxIdleIntervalMillis; interval > 0 && k.followsKRaft() {
		k.setTimer(c, timerIdle, millis(interval))
	}
}

func (k *Controller) idleTimer(c *step.Context) {
	k.armIdleTimer(c)
	if len(k.active.proposed) == 0 {
		k.proposeBatch(k.begin(c))
		k.drive(c)
	}
}

// isHeldByDisk reports whether the leader has waited for a write since its last tick, and so serves no voter.
func (k *Controller) isHeldByDisk(c *step.Context) bool {
	return k.followsKRaft() && k.quorum.writing == writeLog && c.Now.Sub(k.quorum.writeBegan) >= k.tickInterval()
}
