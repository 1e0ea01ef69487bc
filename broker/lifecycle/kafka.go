package lifecycle

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file holds the timing of the apache-kafka behavior. A broker registers first,
// catches up with the metadata, recovers its logs, and only then asks to be unfenced:
//
//	Starting -> Recovery   a heartbeat response says that it has caught up
//	Recovery -> Running    after LogsRecovered, the controller has unfenced it
//
// It stays Running if the controller fences it later.

const (
	// catchUpPoll is the pause between heartbeats until the broker has caught up.
	catchUpPoll = 10 * time.Millisecond
	// secondShutdownHeartbeat follows the first request to shut down. Later ones come at
	// the usual interval.
	secondShutdownHeartbeat = 50 * time.Millisecond
	// controlledShutdownMax is how long a broker waits for permission to stop.
	controlledShutdownMax = 5 * time.Minute
)

// The timers, as timer.ID.Kind. Kind 0 sends the next request.
const (
	timerResend       uint8 = iota + 1 // send the same request to another controller
	timerRegistration                  // initial.broker.registration.timeout.ms
	timerShutdown                      // controlledShutdownMax
)

func timerID(kind uint8) timer.ID { return timer.ID{Owner: step.OwnerLifecycle, Kind: kind} }

// kafkaState is what only Kafka's rules need.
type kafkaState struct {
	logsRecovered    bool
	shutdownAnswered bool
	// resendUntil is until when the current request goes to one controller after another.
	resendUntil clock.Instant
	started     clock.Instant // of the first registration
	refused     time.Duration // see RefusedFor
}

// RefusedFor returns for how long the session of this broker's last process could have kept it from registering, or 0 if that
// session was over. It includes the time in which a controller may not notice the end of a session.
func (m *Manager) RefusedFor() time.Duration { return m.kafka.refused }

// noteRegistration ends the time that RefusedFor returns.
func (m *Manager) noteRegistration(c *step.Context) {
	if m.followsKafka() && !m.known && m.refusal == errcode.DuplicateBrokerRegistration {
		m.kafka.refused = c.Now.Sub(m.kafka.started) + m.cfg.SessionCheckInterval()
	}
}

func (m *Manager) followsKafka() bool { return m.cfg.Behavior.IsKafka() }

func (m *Manager) interval() time.Duration {
	return clock.Span(m.cfg.HeartbeatIntervalMillis, time.Millisecond)
}

// LogsRecovered lets a broker with Kafka's behavior ask to be unfenced. With ours, Start
// already implies it.
func (m *Manager) LogsRecovered(c *step.Context) {
	m.kafka.logsRecovered = true
	if m.followsKafka() && m.state == Recovery && m.epoch >= 0 {
		m.heartbeat(c)
	}
}

// retryUndelivered follows a request that reached no active controller. Kafka looks for
// one during a heartbeat interval, and then waits another interval before it tries again.
func (m *Manager) retryUndelivered(c *step.Context, r *caller.Reply, why string) {
	m.missed(c, r.From, why)
	switch {
	case !m.followsKafka():
		m.again(c, retryBackoff)
	case c.Now.Add(retryBackoff) < m.kafka.resendUntil:
		c.Timers.Set(timerID(timerResend), c.Now.Add(retryBackoff))
	default:
		c.Timers.Set(timerID(0), max(c.Now, m.kafka.resendUntil).Add(m.interval()))
	}
}

// retryRefused follows a request that the active controller answered with an error.
func (m *Manager) retryRefused(c *step.Context) {
	if m.followsKafka() {
		m.again(c, m.interval())
	} else {
		m.again(c, retryBackoff)
	}
}

func (m *Manager) kafkaTimer(c *step.Context, kind uint8) {
	switch kind {
	case timerResend:
		until := m.kafka.resendUntil
		m.communicate(c)
		m.kafka.resendUntil = until
	case timerRegistration:
		c.Halt("the broker could not register with the controllers within initial.broker.registration.timeout.ms (%d)",
			m.cfg.InitialRegistrationTimeoutMillis)
	case timerShutdown:
		m.state = ShuttingDown
		c.Logf(edge.Warn, "stopping without the controllers' approval: the controlled shutdown has not finished in %v", controlledShutdownMax)
	}
}

// kafkaShutdown begins a controlled shutdown. A broker that has not finished starting
// leads nothing and skips it.
func (m *Manager) kafkaShutdown(c *step.Context) {
	switch m.state {
	case PendingControlledShutdown:
	case Running:
		m.state = PendingControlledShutdown
		c.Timers.Set(timerID(timerShutdown), c.Now.Add(controlledShutdownMax))
		m.communicate(c)
	default:
		m.state = ShuttingDown
	}
}

// kafkaHeartbeatAccepted moves to the next state and schedules the next heartbeat.
func (m *Manager) kafkaHeartbeatAccepted(c *step.Context, resp *kmsg.BrokerHeartbeatResponse) {
	next := c.Now.Add(m.interval())
	switch {
	case m.state == Starting:
		if resp.IsCaughtUp {
			m.state = Recovery
		}
		next = c.Now.Add(catchUpPoll)
	case m.state == Recovery && !resp.IsFenced:
		m.state = Running
		if c.LongRunning() {
			next = c.NextRun(step.Every(m.interval()))
		}
	case m.state == PendingControlledShutdown && resp.ShouldShutdown:
		m.state = ShuttingDown
		return
	case m.state == PendingControlledShutdown && !m.kafka.shutdownAnswered:
		m.kafka.shutdownAnswered = true
		next = c.Now.Add(secondShutdownHeartbeat)
	}
	c.Timers.Set(timerID(0), next)
}
