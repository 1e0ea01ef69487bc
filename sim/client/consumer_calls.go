package client

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/edge"
)

func (c *Consumer) answered(from *peer, r *call, body []byte, frame *edge.Buffer) {
	var ok bool
	switch r.kind {
	case callMetadata:
		ok = c.meta.answered(r, body)
	case callFetch:
		ok = c.fetched(from, r, body, frame)
	case callListOffsets, callListEnds:
		ok = c.listed(from, r, body)
	case callEpochs:
		ok = c.validated(r, body)
	case callOffsetFetch:
		ok = c.offsetsFetched(r, body)
	case callCommit:
		ok = c.committed(r, body)
	case callShareFetch:
		ok = c.shareFetched(r, body)
	case callShareAcknowledge:
		ok = c.shareAnswered(r, body)
	default:
		ok = c.groupAnswered(r, body)
	}
	if !ok {
		c.net.hangUp(from, false)
	}
}

func (c *Consumer) lost(from *peer, r *call, timedOut bool) {
	switch r.kind {
	case callMetadata:
		c.meta.failed()
	case callFetch:
		c.fetchLost(from)
		how := connectionClosed
		if timedOut {
			how = requestTimedOut
		}
		c.rules.brokerFailed(c, c.node(from.id), how)
	case callListOffsets, callListEnds, callEpochs:
		c.questionLost(r)
	case callOffsetFetch:
		c.offsetsFailed(codeNetworkException)
	case callCommit:
		c.commitEnded(codeNetworkException)
	case callShareFetch, callShareAcknowledge:
		c.shareLost(r)
	default:
		c.groupLost(r)
	}
}

func (c *Consumer) closed(p *peer, timedOut bool) {
	c.meta.connectionEnded(timedOut)
	if c.net.login != 0 && c.net.exits && !c.settings.RetriesLogins {
		c.crash = "its login has failed"
		c.stopped = true
	}
	if c.net.login != 0 && !c.settings.RetriesLogins && c.rules.stopsAfter != nil && c.rules.stopsAfter(c.net.login) {
		c.fatal(kerr.SaslAuthenticationFailed.Code, "its login has failed")
	}
	if p.id >= math.MaxInt32/2 {
		c.group.unreachable = c.group.unreachable || !p.wasReady
		c.coordinatorLost()
	}
	for i := range c.nodes {
		if n := &c.nodes[i]; n.id == p.id && !p.wasReady && len(n.partitions) > 0 {
			c.rules.brokerFailed(c, n, dialFailed)
		}
	}
	for _, n := range c.share.nodes {
		if n.id == p.id {
			n.session++ // the broker releases what the member held
		}
	}
}
