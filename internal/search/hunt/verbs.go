package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Verbs lists the names of the events that a hunt draws by default, and of those that it draws only on request.
// Every one heals by itself, and none destroys a disk.
func Verbs() (usual, optional []string) {
	for _, v := range spec.VerbsIn(spec.Budgeted) {
		if v.Odds.OnRequest {
			optional = append(optional, v.Name)
		} else {
			usual = append(usual, v.Name)
		}
	}
	return usual, optional
}

// selectVerbs returns the verbs with these names, in the table's order. No name selects the usual ones.
func selectVerbs(s *spec.Scenario, selected []string) ([]*spec.Verb, error) {
	usual, optional := Verbs()
	known := slices.Concat(usual, optional)
	for _, name := range selected {
		if name != "all" && !slices.Contains(known, name) {
			return nil, fmt.Errorf("a hunt cannot inject %q; choose from %s, or all", name, strings.Join(known, ", "))
		}
		if name != "all" && !spec.FindVerb(name).Suits(s) {
			return nil, fmt.Errorf("%s needs a topic with remote.storage.enable: true", name)
		}
	}
	if len(selected) == 0 {
		selected = usual
	} else if slices.Contains(selected, "all") {
		selected = known
	}
	isLeftOut := func(v *spec.Verb) bool { return !slices.Contains(selected, v.Name) || !v.Suits(s) }
	return slices.DeleteFunc(spec.VerbsIn(spec.Budgeted), isLeftOut), nil
}
