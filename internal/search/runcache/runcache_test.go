package runcache

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

func TestADamagedEntryIsMissing(t *testing.T) {
	c, key, other := Cache{t.TempDir()}, KeyOf("a", "b"), KeyOf("ab")
	c.Put(key, []byte("result"))
	whole, err := os.ReadFile(c.path(key))
	if err != nil || string(c.Get(key)) != "result" || c.Get(other) != nil {
		t.Fatalf("got %q and %q: %v", c.Get(key), c.Get(other), err)
	}
	write := func(k Key, data []byte) {
		if err := os.WriteFile(c.path(k), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if write(other, whole); c.Get(other) != nil {
		t.Error("an entry under another key's name is accepted")
	}
	for i := range whole {
		if write(key, whole[:i]); c.Get(key) != nil {
			t.Errorf("the first %d bytes are accepted", i)
		}
		whole[i] ^= 0x10
		if write(key, whole); c.Get(key) != nil && string(c.Get(key)) != "result" {
			t.Errorf("a change of byte %d gives %q", i, c.Get(key))
		}
		whole[i] ^= 0x10
	}
}

func TestReadersSeeWholeEntries(t *testing.T) {
	c, key := Cache{t.TempDir()}, KeyOf("a")
	c.Put(key, []byte("result"))
	var users sync.WaitGroup
	for range 20 {
		users.Go(func() {
			c.Put(key, []byte("result"))
			if got := c.Get(key); string(got) != "result" {
				t.Errorf("got %q", got)
			}
		})
	}
	users.Wait()
}

func TestTrimKeepsWhatWasUsedLast(t *testing.T) {
	c, used, unused := Cache{t.TempDir()}, KeyOf("used"), KeyOf("unused")
	for i, key := range []Key{used, unused} {
		c.Put(key, []byte("result"))
		if err := os.Chtimes(c.path(key), time.Time{}, time.Unix(int64(i+1), 0)); err != nil {
			t.Fatal(err)
		}
	}
	foreign := filepath.Join(c.Dir, "notes.txt")
	if err := os.WriteFile(foreign, make([]byte, 1000), 0o600); err != nil {
		t.Fatal(err)
	}
	c.Get(used)
	c.Trim(100)
	if _, err := os.Stat(foreign); err != nil || c.Get(used) == nil || c.Get(unused) != nil {
		t.Errorf("used %q, unused %q, another file: %v", c.Get(used), c.Get(unused), err)
	}
}
