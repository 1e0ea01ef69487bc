package spec

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Goal: every way to make the YAML library slow or large is refused by its own limit, before
// the library parses the file. Method: the bytes allocated, which do not depend on timing.
func TestLimits(t *testing.T) {
	testtier.Long(t)
	longKeys := ""
	for depth := range 20 {
		longKeys += strings.Repeat(" ", depth) + strings.Repeat("k", 4000) + ":\n"
	}
	laughs, deepAliases := "a0: &a0 [x, x]\n", "a0: &a0 [x]\n"
	for i := 1; i < 60; i++ {
		laughs += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d, *a%[2]d]\n", i, i-1)
		deepAliases += fmt.Sprintf("a%d: &a%[1]d [*a%d]\n", i, i-1)
	}
	for name, c := range map[string]struct{ text, want string }{
		"aliases of aliases":       {laughs, "expand to more than 1000000 values"},
		"deep aliases":             {deepAliases, "nested more than 24 deep"},
		"an alias of itself":       {"a: &a [*a]", "unknown anchor"},
		"anchored brackets":        {"a: " + strings.Repeat("&a [\n", 9000), "nested more than 24 deep"},
		"anchored keys":            {"a: " + strings.Repeat("&a b: ", 600), "nested more than 24 deep"},
		"many anchors":             {strings.Repeat("- &a b\n", yamltree.AnchorsMax+1), "more than 10000 anchors"},
		"ranges of ranges":         {"topics:\n  t{1..9999}{1..9999}: {}", "at most 10000 names"},
		"large entries in a range": {"topics:\n  t{1..9999}: [" + strings.Repeat("a,", 1000) + "a]", "expand to more than 1000000 values"},
		"brackets":                 {"a: " + strings.Repeat("[\n", 30_000), "nested more than 24 deep"},
		"brackets behind a hash":   {"a: " + strings.Repeat(`[" #", `+strings.Repeat("[", 2000)+"\n", 30), "nested more than 24 deep"},
		"brackets closed in text":  {"a: " + strings.Repeat("[\"]\",\n", 10_000), "nested more than 24 deep"},
		"keys in keys":             {"a: {" + strings.Repeat("b: {\n", 10_000), "nested more than 24 deep"},
		"questions":                {strings.Repeat("? ", 2000), "nested more than 24 deep"},
		"anchors":                  {strings.Repeat("&a\n", 20_000), "only one anchor"},
		"keys":                     {"a:\n" + strings.Repeat("  b:\n  - 1\n", yamltree.KeysMax+1), "more than 10000 keys in one mapping"},
		"empty items":              {strings.Repeat("-\n", 20_000), "entries without a value"},
		"empty keys":               {strings.Repeat("a: # none\n", 9000), "entries without a value"},
		"bare keys":                {"{" + strings.Repeat("a,\n", 20_000), "entries without a value"},
		"long keys":                {longKeys + strings.Repeat(strings.Repeat(" ", 20)+"- a\n", 2000), "shorten the keys"},
		"marks":                    {strings.Repeat(strings.Repeat(",", 4000)+"\n", 151), "more than 600000 punctuation marks"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Load([]byte(c.text), name)
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %.200v, want %q", name, err, c.want)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 64<<20 {
			t.Errorf("%s: allocated %d MiB", name, allocated>>20)
		}
	}
}

func manyTopics(topics int) []byte {
	var b strings.Builder
	b.WriteString("name: many\nduration: 1m\ncluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 2 } }\ntopics:\n")
	for i := range topics {
		fmt.Fprintf(&b, "  topic-%d:\n    partitions: 3\n    replication.factor: 3\n    config: { min.insync.replicas: 2 }\n", i)
	}
	b.WriteString("workload:\n  producers:\n")
	for i := range topics {
		fmt.Fprintf(&b, "  - { name: p%d, topic: topic-%d, executor: constant-arrival-rate, rate: 1/s }\n", i, i)
	}
	return []byte(b.String())
}

func TestLoadsManyTopics(t *testing.T) {
	s, err := Load(manyTopics(1000), "many.yaml")
	if err != nil || len(s.Topics) != 1000 {
		t.Fatal(err)
	}
}

func BenchmarkLoadManyTopics(b *testing.B) {
	text := manyTopics(yamltree.KeysMax)
	for b.Loop() {
		if _, err := Load(text, "many.yaml"); err != nil {
			b.Fatal(err)
		}
	}
}
