package proxy

// barrier keeps back what comes a way that faults have closed, and counts it. The
// network's lock guards it.
type barrier[W comparable] struct {
	closed map[W]int // by how many faults
	met    map[W]int // what has come to a closed way
}

func newBarrier[W comparable]() barrier[W] { return barrier[W]{map[W]int{}, map[W]int{}} }

// stops tells whether a way is closed to what comes now.
func (b *barrier[W]) stops(way W) bool {
	if b.closed[way] == 0 {
		return false
	}
	b.met[way]++
	return true
}

// shut closes ways. The heal opens them, lets go on what waits, and returns how much
// had come to them meanwhile.
func shut[W comparable](n *Network, b *barrier[W], ways []W) (heal func() int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	before := 0
	for _, way := range ways {
		b.closed[way]++
		before += b.met[way]
	}
	return func() (met int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, way := range ways {
			b.closed[way]--
			met += b.met[way]
		}
		n.changed.Broadcast()
		return met - before
	}
}

// Cut drops what is sent in some directions. It arrives after the heal, as TCP retransmits it. The heal returns how often
// bytes have come to the cut.
func (n *Network) Cut(directions []Direction) (heal func() int) { return shut(n, &n.cuts, directions) }

// heldRequest is a kind of request that does not get through a direction.
type heldRequest struct {
	Direction
	key int16
}

// AnyAPI is the key with which Hold holds every request.
const AnyAPI int16 = -1

// Hold holds the requests with an API key, and everything behind them on their connections. The heal returns how many
// it has held.
func (n *Network) Hold(key int16, directions []Direction) (heal func() int) {
	var held []heldRequest
	for _, d := range directions {
		held = append(held, heldRequest{d, key})
	}
	return shut(n, &n.holds, held)
}
