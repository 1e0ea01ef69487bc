package proxy

import "slices"

// A machine without power sends nothing, not even a reset. Its peers find out when they time out, or when the machine is
// back and its kernel resets the next segment that arrives.

// Exempt names parties that are no part of the scenario. A power loss resets their connections, so that the driver does
// not wait for a machine that it has switched off itself.
func (n *Network) Exempt(parties ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.exempt = append(n.exempt, parties...)
}

// PowerOff silences parties whose processes are about to be killed. powerOn comes before they start again.
func (n *Network) PowerOff(parties []string) (powerOn func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, party := range parties {
		n.off[party]++
		n.stopRefusing(party)
	}
	for k := range n.links {
		k.notePower()
	}
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, party := range parties {
			n.off[party]--
		}
		n.changed.Broadcast()
	}
}

// notePower marks the ends of a link that have no power. The caller holds the network's lock.
func (k *Link) notePower() {
	n := k.network
	if !slices.Contains(n.exempt, k.Caller) {
		k.callerGone = k.callerGone || n.off[k.Caller] > 0
		k.nodeGone = k.nodeGone || n.off[k.Node] > 0
	}
}

// isGone reports whether a party has lost its power, and with it its end of the link. The caller holds the network's lock.
func (k *Link) isGone(party string) bool {
	return party == k.Caller && k.callerGone || party == k.Node && k.nodeGone
}

// Silent reports whether the sender of a direction has lost power. The end of its connection must not be passed on.
func (k *Link) Silent(d Direction) bool {
	k.network.mu.Lock()
	defer k.network.mu.Unlock()
	return k.isGone(d.From)
}

// awaitPower returns false if a route's node had no power. It waits until that is back: attempts to connect get no
// response up to then.
func (n *Network) awaitPower(route Route) (hadPower bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.off[route.Node] == 0 {
		return true
	}
	for n.off[route.Node] > 0 && !slices.Contains(n.exempt, route.Caller) && n.life.Err() == nil {
		n.changed.Wait()
	}
	return false
}
