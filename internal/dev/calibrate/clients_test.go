package main

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: every scenario that the comparison can draw loads.
func TestDrawnScenariosLoad(t *testing.T) {
	testtier.Long(t)
	for number := range 200 {
		name, text := drawScenario(1, number)
		if _, err := spec.Load([]byte(text), name); err != nil {
			t.Fatal(err)
		}
	}
}

// Goal: a false PASS is a real failure that no seed shows, and a figure that is zero on both sides does not count as agreement.
func TestAgreement(t *testing.T) {
	pass, fail := figures{Verdict: reports.Pass, ProduceGap: 10}, figures{Verdict: reports.Fail, ProduceGap: 49}
	a := agreement{orders: map[string]int{}}
	a.add(&difference{real: fail, simulated: []figures{pass, pass, pass}})
	a.add(&difference{real: fail, simulated: []figures{pass, pass, fail}})
	if a.falsePasses != 1 || a.sameVerdict != 1 || a.usualVerdict != 0 || a.figures != 2 || a.closeFigures != 1 {
		t.Errorf("%+v", a)
	}
}

// Goal: only requests on one connection form a pair, and a pair differs if one side never sends it.
func TestOrderOfRequests(t *testing.T) {
	l := requestLog{roles: map[string]string{"shop-1": "producer"}}
	l.add(reports.Request{From: "shop-1", Connection: 1, Key: int16(kmsg.Produce)})
	l.add(reports.Request{From: "shop-1", Connection: 2, Key: int16(kmsg.InitProducerID)})
	l.add(reports.Request{From: "shop-1", Connection: 1, Key: int16(kmsg.Metadata)})
	d := difference{library: "x", realOrder: l.pairs(), orders: [][]string{{"always", "once"}, {"always"}}}
	want := []string{"x, only simulated, always", "x, only real, producer: Produce, then Metadata"}
	if got := d.orderDifferences(); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
