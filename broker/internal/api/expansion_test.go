package api

import (
	"fmt"
	"reflect"
	"runtime"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: no request decodes to more than wire.StructureExpansionMax times its
// length. Method: of each request that is served, in every version, each array in
// turn is filled with elements that hold nothing but an unknown tag, and each
// element of an outer array with one of the inner; what decoding allocates is
// measured.
func TestWorstExpansion(t *testing.T) {
	testtier.Long(t)
	const elements = 2000
	worst, worstOf := 0.0, ""
	consider := func(what string, version int16, into func() readable, body []byte) {
		n := allocated(t, into(), body)
		if n > worst { // what runs beside this test allocates, too, but not twice
			n = min(n, allocated(t, into(), body))
		}
		if n > worst {
			worst, worstOf = n, fmt.Sprintf("%s version %d", what, version)
		}
	}
	for key, k := range served(new(config.Release)) {
		if k.handle == nil || int16(key) == wire.KeyProduce || int16(key) == wire.KeyFetch {
			continue // their decoders are our own: no maps, see below
		}
		for version := k.Min; version <= k.Max; version++ {
			for _, path := range arrays(reflect.TypeOf(fresh(int16(key), version)).Elem(), nil) {
				for many := range path {
					r := fresh(int16(key), version)
					fill(reflect.ValueOf(r).Elem(), path, many, elements)
					consider(kmsg.NameForKey(int16(key)), version, func() readable { return fresh(int16(key), version) }, r.AppendTo(nil))
				}
			}
		}
	}
	for version := wire.FetchVersionMin; version <= wire.FetchVersionMax; version++ {
		r := &wire.FetchRequest{Version: version}
		for range elements {
			r.AddTopic("", [16]byte{})
		}
		consider("Fetch", version, func() readable { return &wire.FetchRequest{Version: version} }, r.AppendTo(nil))
	}
	t.Logf("%s: %.0f bytes for each", worstOf, worst)
	if worst > wire.StructureExpansionMax {
		t.Errorf("%s decodes to %.1f times its length, at most %d are promised", worstOf, worst, wire.StructureExpansionMax)
	}
	if worst < wire.StructureExpansionMax/8 {
		t.Errorf("%s decodes to %.1f times its length only: is anything measured?", worstOf, worst)
	}
}

func fresh(key, version int16) kmsg.Request {
	r := kmsg.RequestForKey(key)
	r.SetVersion(version)
	return r
}

// arrays lists the paths of field numbers that lead to each array of structs.
func arrays(of reflect.Type, path []int) (paths [][]int) {
	for i := range of.NumField() {
		if f := of.Field(i).Type; f.Kind() == reflect.Slice && f.Elem().Kind() == reflect.Struct {
			here := append(path[:len(path):len(path)], i)
			paths = append(append(paths, here), arrays(f.Elem(), here)...)
		}
	}
	return paths
}

// fill gives each array of a path one element, that of place many as many as asked.
func fill(at reflect.Value, path []int, many, elements int) {
	for depth, field := range path {
		n := 1
		if depth == many {
			n = elements
		}
		list := at.Field(field)
		list.Set(reflect.MakeSlice(list.Type(), n, n))
		for i := range n {
			e := list.Index(i)
			e.Addr().Interface().(interface{ Default() }).Default()
			if tags := e.FieldByName("UnknownTags"); tags.IsValid() {
				tags.Addr().Interface().(*kmsg.Tags).Set(100, nil)
			}
			if depth == many && depth+1 < len(path) {
				fill(e, path[depth+1:], -1, 0)
			}
		}
		if depth == many {
			return
		}
		at = list.Index(0)
	}
}

type readable interface{ ReadFrom(body []byte) error }

// allocated returns how many bytes decoding allocates for each of the body's.
func allocated(t *testing.T, into readable, body []byte) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if err := into.ReadFrom(body); err != nil {
		t.Fatalf("%T: %v", into, err)
	}
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc-before.TotalAlloc) / float64(len(body))
}
