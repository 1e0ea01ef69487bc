package reports

import (
	"strings"
	"testing"
)

// Of a real run nothing is said that only the simulator measures: its zeros are no "none".
func TestRealRunSaysWhatWasMeasured(t *testing.T) {
	r := &Result{
		Scenario: "real", Real: true, Verdict: Fail, VirtualSeconds: 60, Records: Records{Offered: 9, Acked: 9, Lost: 3}, Rebalances: 2,
		Unavailability: []Unavailability{{Partition: "orders-0", LongestSeconds: 7, FromSeconds: 20}}, Series: []SeriesPoint{{}, {Second: 1}},
	}
	page, err := HTML(r)
	if err != nil {
		t.Fatal(err)
	}
	text := Text(r, false)
	for _, absent := range []string{"RTO", "<dt>RPO", "lag recovery", "peak lag", "controller election", "ISR ",
		"read stall", "produce retries", "acked within"} {
		if strings.Contains(text, absent) || strings.Contains(ours(string(page)), absent) {
			t.Errorf("%q is told", absent)
		}
	}
	for _, present := range []string{"orders-0 7 s at 20 s", "2 rebalances", "3 lost"} {
		if !strings.Contains(text, present) {
			t.Errorf("%q is missing in\n%s", present, text)
		}
	}
	if xml, err := JUnit(r); err != nil || strings.Count(string(xml), `time="60.000"`) != 3 { // of all, the scenario and the run
		t.Errorf("%v\n%s", err, xml)
	}
}

// A partition with a long name leaves both figures in their columns.
func TestWorldsWithALongName(t *testing.T) {
	const name = "windtunnel-t7rqag-orders-of-the-shop-0"
	r := &Result{Unavailability: []Unavailability{{Partition: name, LongestSeconds: 7}}}
	text := Worlds(r, r, "", false)
	for _, want := range []string{
		"longest stall of writes     7 s                        7 s\n", "real: the longest stall of writes was in\n  " + name,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
}

// A claim that is made of one topic is not held of another one.
func TestWorldsTellTopicsApart(t *testing.T) {
	r := &Result{Claims: []Claim{{"no_reorder", []string{"orders"}, true, true, "", false, ""},
		{"no_reorder", []string{"audit"}, false, true, "", false, ""}}}
	text := Worlds(r, r, "", false)
	for _, want := range []string{"no_reorder of orders        passed ", "no_reorder of audit         does not apply "} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
}
