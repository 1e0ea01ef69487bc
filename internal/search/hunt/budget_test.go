package hunt

import (
	"strings"
	"testing"
)

// Goal: a budget is read as people write it, and its own spelling is read back.
func TestParseBudget(t *testing.T) {
	for text, want := range map[string]Budget{
		"one zone at a time":                       {Zones: 1},
		"any two brokers":                          {Brokers: 2},
		" Any 2  Brokers ":                         {Brokers: 2},
		"one-zone":                                 {Zones: 1},
		"any single node":                          {Nodes: 1},
		"any broker":                               {Brokers: 1},
		"a rack + a broker":                        {Zones: 1, Brokers: 1},
		"up to 3 clients, one node, and a zone":    {Clients: 3, Nodes: 1, Zones: 1},
		"two brokers and one controller at a time": {Brokers: 2, Controllers: 1},
		"at most one broker plus 1 broker at once": {Brokers: 2},
		"anything":                                 {Unlimited: true},
	} {
		got, err := ParseBudget(text)
		again, errAgain := ParseBudget(got.String())
		if got != want || again != want || err != nil || errAgain != nil {
			t.Errorf("%q is %+v (%v), written %q (%v); want %+v", text, got, err, got, errAgain, want)
		}
	}
	for _, text := range []string{"", "brokers", "0 zones", "-1 zones", "many brokers", "two disks", "one zone and", "99999999999 nodes", "1.5 zones"} {
		if b, err := ParseBudget(text); err == nil || !strings.Contains(err.Error(), "any two brokers") {
			t.Errorf("%q is %+v, with the error %v", text, b, err)
		}
	}
}

func FuzzParseBudget(f *testing.F) {
	f.Add("any two brokers and one zone at a time")
	f.Fuzz(func(t *testing.T, text string) {
		if b, err := ParseBudget(text); err == nil && b == (Budget{}) {
			t.Errorf("%q allows nothing", text)
		}
	})
}

// Goal: the parts of a budget add up, and a zone is spent where it helps.
func TestCovers(t *testing.T) {
	a1, a2, b1 := &machine{zone: "a"}, &machine{zone: "a"}, &machine{zone: "b"}
	controller, client := &machine{zone: "a", role: roleController}, &machine{zone: "b", role: roleConsumer}
	for i, c := range []struct {
		budget Budget
		hit    []*machine
		want   bool
	}{
		{Budget{Zones: 1}, []*machine{a1, a2, controller}, true},
		{Budget{Zones: 1}, []*machine{a1, client}, false},
		{Budget{Zones: 1, Brokers: 1}, []*machine{b1, a1, a2}, true},
		{Budget{Brokers: 2}, []*machine{a1, b1}, true},
		{Budget{Brokers: 2}, []*machine{a1, a2, b1}, false},
		{Budget{Brokers: 2}, []*machine{controller}, false},
		{Budget{Brokers: 1, Nodes: 1}, []*machine{a1, controller}, true},
		{Budget{Nodes: 2}, []*machine{client}, false},
	} {
		if got := c.budget.covers(c.hit); got != c.want {
			t.Errorf("case %d, %s: %v", i, c.budget, got)
		}
	}
}
