// Package recordtest checks the records of any kind of modern group: that they are Kafka's, that what
// is written is what is read, and that damaged ones do no harm.
package recordtest

import (
	"encoding/hex"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Bytes checks a record against its key and value as Kafka's schema files say, in hexadecimal digits.
func Bytes(t *testing.T, k modern.Key, v modern.Value, key, value string) {
	t.Helper()
	if got := hex.EncodeToString(k.AppendTo(nil)); got != strings.ReplaceAll(key, " ", "") {
		t.Errorf("%+v: wrote the key %s, want %s", k, got, key)
	}
	if got := hex.EncodeToString(v.AppendTo(nil)); got != strings.ReplaceAll(value, " ", "") {
		t.Errorf("%+v: wrote %s, want %s", k, got, value)
	}
}

// Group is a group of the kind.
type Group interface {
	Replay(k modern.Key, value []byte) error
	IsZero() bool
}

// ReadAsWritten draws records of some types, and expects to read what was written, and that a tombstone
// takes it away.
func ReadAsWritten(t *testing.T, types []modern.KeyType, draw func(*rapid.T, modern.KeyType) modern.Value, empty func(modern.KeyType) modern.Value,
	group func() Group, options ...cmp.Option,
) {
	options = append(options, cmp.Exporter(func(reflect.Type) bool { return true }), cmpopts.EquateEmpty())
	rapid.Check(t, func(t *rapid.T) {
		k := modern.Key{Type: rapid.SampledFrom(types).Draw(t, "type"), Group: rapid.String().Draw(t, "group")}
		if k.Type.Named() {
			k.Name = rapid.String().Draw(t, "name")
		}
		if got, err := modern.ReadKey(k.AppendTo(nil)); err != nil || got != k {
			t.Fatalf("read %+v, %v, wrote %+v", got, err, k)
		}
		v, got := draw(t, k.Type), empty(k.Type)
		if err := modern.ReadValue(k.Type, v.AppendTo(nil), got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(v, got, options...); diff != "" {
			t.Fatalf("type %d (-written +read):\n%s", k.Type, diff)
		}
		g := group()
		if g.Replay(k, v.AppendTo(nil)) != nil || g.Replay(k, nil) != nil || !g.IsZero() {
			t.Fatalf("a tombstone leaves %+v", g)
		}
	})
}

// Fuzz replays any bytes: a damaged record is an error, and nothing worse.
func Fuzz(f *testing.F, known func(modern.KeyType) bool, group func() Group) {
	f.Fuzz(func(t *testing.T, key, value []byte) {
		if len(key) < 2 || !known(modern.KeyType(int16(key[0])<<8|int16(key[1]))) {
			return
		}
		k, err := modern.ReadKey(key)
		if err != nil {
			return
		}
		g := group()
		if g.Replay(k, value) == nil && g.Replay(k, nil) == nil && !g.IsZero() {
			t.Errorf("a tombstone leaves %+v", g)
		}
	})
}

// Partitions draws a sorted list.
func Partitions(t *rapid.T, label string) []modern.TopicPartition {
	list := rapid.SliceOfNDistinct(rapid.Custom(func(t *rapid.T) modern.TopicPartition {
		return modern.TopicPartition{Topic: meta.TopicID{rapid.Byte().Draw(t, "topic")}, Partition: rapid.Int32Range(0, 300).Draw(t, "partition")}
	}), 0, 20, rapid.ID).Draw(t, label)
	slices.SortFunc(list, modern.TopicPartition.Compare)
	return list
}
