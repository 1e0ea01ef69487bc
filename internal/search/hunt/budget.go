package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Budget says how many machines faults may hit at the same time. Its parts add up.
type Budget struct {
	Unlimited bool
	// Zones covers every node and client of that many zones.
	Zones       int
	Brokers     int
	Controllers int
	Nodes       int // brokers or controllers
	Clients     int
}

const budgetExamples = `write, for example, "one zone at a time", "any two brokers", "one zone and one broker" or "anything"`

var (
	numberWords = []string{"one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"}
	budgetParts = regexp.MustCompile(`\s*(?:,\s*and\b|,|\+|\band\b|\bplus\b)\s*`)
	budgetPart  = regexp.MustCompile(`^(?:any |at most |up to )*(?:(\w+) )?(?:single )?(zone|rack|broker|controller|node|client)(s?)(?: at a time| at once)?$`)
)

// ParseBudget reads a phrase such as "one zone at a time" or "any two brokers and one controller".
func ParseBudget(text string) (b Budget, err error) {
	phrase := strings.Join(strings.Fields(strings.NewReplacer("_", " ", "-", " ").Replace(strings.ToLower(text))), " ")
	if phrase == "anything" {
		return Budget{Unlimited: true}, nil
	}
	for _, part := range budgetParts.Split(phrase, -1) {
		m := budgetPart.FindStringSubmatch(part)
		if m == nil {
			return Budget{}, fmt.Errorf("%q is not a number of zones, brokers, controllers, nodes or clients; %s", part, budgetExamples)
		}
		n := parseCount(m[1], m[3] != "")
		if n < 1 || strings.HasPrefix(strings.TrimSpace(text), "-") {
			return Budget{}, fmt.Errorf("%q needs a number of at least 1; %s", part, budgetExamples)
		}
		*map[string]*int{"zone": &b.Zones, "rack": &b.Zones, "broker": &b.Brokers, "controller": &b.Controllers, "node": &b.Nodes, "client": &b.Clients}[m[2]] += n
	}
	return b, nil
}

// parseCount returns 0 for a word that is no number.
func parseCount(word string, plural bool) int {
	if !plural && (word == "" || word == "a" || word == "single") {
		return 1
	}
	if n, err := strconv.ParseUint(word, 10, 16); err == nil {
		return int(n)
	}
	return slices.Index(numberWords, word) + 1
}

// String is a phrase that ParseBudget reads.
func (b Budget) String() string {
	if b.Unlimited {
		return "anything"
	}
	var parts []string
	for _, p := range b.parts() {
		switch {
		case p.count == 1:
			parts = append(parts, "one "+p.noun)
		case p.count > 1:
			parts = append(parts, fmt.Sprintf("%d %ss", p.count, p.noun))
		}
	}
	return strings.Join(parts, " and ") + " at a time"
}

type budgetCount struct {
	noun  string
	count int
}

func (b Budget) parts() []budgetCount {
	return []budgetCount{{"zone", b.Zones}, {"broker", b.Brokers}, {"controller", b.Controllers}, {"node", b.Nodes}, {"client", b.Clients}}
}

// check refuses a budget that names more machines than the cluster has.
func (b Budget) check(c *cluster) error {
	have := Budget{Zones: len(c.zones), Brokers: len(c.brokers), Controllers: len(c.controllers), Nodes: len(c.brokers) + len(c.controllers), Clients: len(c.clients)}.parts()
	for i, want := range b.parts() {
		if want.count > have[i].count {
			return fmt.Errorf("the budget has %d %ss and the scenario only %d; lower it", want.count, want.noun, have[i].count)
		}
	}
	return nil
}

// covers reports whether faults may hit all these machines at the same time. The list has no duplicates.
func (b Budget) covers(hit []*machine) bool {
	if b.Unlimited || len(hit) == 0 {
		return true
	}
	first, rest := hit[0], b
	if b.Zones > 0 {
		rest.Zones--
		if rest.covers(slices.DeleteFunc(slices.Clone(hit), func(m *machine) bool { return m.zone == first.zone && m.site == first.site })) {
			return true
		}
		rest = b
	}
	switch {
	case first.role == roleBroker && b.Brokers > 0:
		rest.Brokers--
	case first.role == roleController && b.Controllers > 0:
		rest.Controllers--
	case !first.isClient() && b.Nodes > 0:
		rest.Nodes--
	case first.isClient() && b.Clients > 0:
		rest.Clients--
	default:
		return false
	}
	return rest.covers(hit[1:])
}
