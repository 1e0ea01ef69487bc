package real

import (
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// shareLog keeps what members of share groups observe until the end of the run. Only then is it known whether a broker
// has led a partition all the time.
type shareLog struct {
	deferred []func()
	terms    terms
	// acquisitions counts them all, and certain those during which one leader is known to have led.
	acquisitions, certain int
}

// moment is the number of a new event.
func (l *recorder) moment() uint64 {
	defer l.observe()()
	return l.event
}

// instant is a time of the scenario as the share checker takes it.
func instant(d time.Duration) int64 { return int64(history.Origin.Add(d)) }

// ack is an acknowledgement as the history takes it. Its kind 0 is a gap, which has no record.
func (w *word) ack(r *shareRequest, at time.Duration) history.ShareAck {
	said := [...]lin.Said{lin.Rejected, lin.Accepted, lin.Released, lin.Rejected, lin.Renewed}[w.kind]
	return history.ShareAck{Reader: r.reader.number, Partition: w.at, First: w.first, Last: w.last, Type: said, At: instant(at)}
}

// acknowledging records that a request with acknowledgements is about to be sent.
func (l *recorder) acknowledging(r *shareRequest) {
	defer l.observe()()
	l.deferred = append(l.deferred, func() {
		for _, w := range r.words {
			l.ShareAckSent(w.ack(r, r.asked))
		}
	})
}

// unanswered records that the response to a request is lost.
func (l *recorder) unanswered(r *shareRequest) {
	defer l.observe()()
	l.deferred = append(l.deferred, func() {
		for _, w := range r.words {
			l.ShareAckUnknown(w.ack(r, r.asked))
		}
		if len(r.partitions) > 0 {
			l.Checkers.Shares.Unanswered(l.GroupOf(r.reader.number).Number, r.partitions, instant(r.asked))
		}
	})
}

// shareAnswered records a response. A broker that does not mention an acknowledgement may have stored it.
func (l *recorder) shareAnswered(a *shareAnswer) {
	defer l.observe()()
	event, now, reader := l.event, l.now(), a.reader.number
	l.deferred = append(l.deferred, func() {
		if a.code == 0 {
			l.Checkers.Shares.Continued(reader, a.broker, int64(a.session), instant(a.asked))
		}
		for _, w := range a.words {
			code, mentioned := a.codes[w.at]
			if a.code != 0 {
				code, mentioned = a.code, true
			}
			if mentioned && code == 0 {
				l.ShareAckConfirmed(w.ack(a.shareRequest, now), event)
			} else if !mentioned || !runner.RefusedAcknowledgement(code) {
				l.ShareAckUnknown(w.ack(a.shareRequest, now))
			}
		}
		for _, x := range a.acquired {
			term := l.terms.of(a.broker, x.at, a.asked, now)
			if l.acquisitions++; term >= 0 {
				l.certain++
			}
			l.Acquired(x.at, lin.Acquisition{
				Reader: reader, Broker: a.broker, Session: int64(a.session), Term: term,
				First: x.first, Last: x.last, Count: x.count, Asked: instant(a.asked), Answered: instant(now),
			}, event)
		}
	})
}

// finishShareGroups gives the history everything that has been kept.
func (l *recorder) finishShareGroups() []reports.Reason {
	for _, feed := range l.deferred {
		feed()
	}
	if l.certain > 0 || !l.Guarantees.Made(lin.ClaimSingleHolder) {
		return nil
	}
	return []reports.Reason{{
		Kind: reports.CheckerUndecided,
		Text: "the leader may have changed during every delivery to a share group: the run proves nothing about " + lin.ClaimSingleHolder,
	}}
}
