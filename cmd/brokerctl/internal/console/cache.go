package console

import (
	"slices"
	"sync"
)

// cache shares the result of a read among the tabs that ask for it. A key includes the number
// of the poll that it belongs to, so a result is used until the next poll and no longer.
type cache[V any] struct {
	lock    sync.Mutex
	entries []cacheEntry[V] // the oldest first
}

type cacheKey struct {
	poll int
	name string
}

type cacheEntry[V any] struct {
	key  cacheKey
	load func() (V, error)
}

const cacheEntriesMax = 32

// get returns the value for a key. Only the first caller loads it; the others wait for that.
func (c *cache[V]) get(key cacheKey, load func() (V, error)) (V, error) {
	c.lock.Lock()
	i := slices.IndexFunc(c.entries, func(e cacheEntry[V]) bool { return e.key == key })
	if i < 0 {
		c.entries = slices.DeleteFunc(c.entries, func(e cacheEntry[V]) bool { return e.key.poll < key.poll-positionsKept })
		if len(c.entries) == cacheEntriesMax {
			c.entries = slices.Delete(c.entries, 0, 1)
		}
		i = len(c.entries)
		c.entries = append(c.entries, cacheEntry[V]{key, sync.OnceValues(load)})
	}
	once := c.entries[i].load
	c.lock.Unlock()
	return once()
}
