// Package stacks reads the stack traces of goroutines, and says briefly where they wait.
package stacks

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Goroutine is one stack trace.
type Goroutine struct {
	ID     uint64
	State  string // such as "chan receive"
	Bubble string // the number of its synctest bubble, if it is in one
	// IsDurable is set if the clock of its bubble may advance while it waits.
	IsDurable bool
	// Calls has the innermost call first. It leaves out the standard library.
	Calls []Call
}

// Call is a place in a function.
type Call struct{ Function, Place string }

const dumpBytesMax = 16 << 20

// All returns the goroutines of this process, the caller first.
func All() []Goroutine { return take(dumpBytesMax, true) }

// Current returns the calling goroutine, with its innermost calls.
func Current() Goroutine { return take(8<<10, false)[0] }

func take(bytesMax int, all bool) []Goroutine {
	buffer := make([]byte, bytesMax)
	file, _ := runtime.FuncForPC(reflect.ValueOf(strings.Map).Pointer()).FileLine(reflect.ValueOf(strings.Map).Pointer())
	return parse(string(buffer[:runtime.Stack(buffer, all)]), path.Dir(path.Dir(file))+"/")
}

var (
	header = regexp.MustCompile(`^goroutine (\d+) .*?\[([^,(\]]+)(?:.*synctest bubble (\d+))?`)
	call   = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+:\d+)`)
)

// parse takes the directory of the standard library's source.
func parse(dump, standardLibrary string) (all []Goroutine) {
	for trace := range strings.SplitSeq(dump, "\n\n") {
		head := header.FindStringSubmatch(trace)
		if head == nil {
			continue
		}
		g := Goroutine{State: strings.TrimSpace(head[2]), Bubble: head[3], IsDurable: strings.Contains(head[0], "(durable)")}
		g.ID, _ = strconv.ParseUint(head[1], 10, 64) // the pattern has matched digits
		for _, match := range call.FindAllStringSubmatch(trace, -1) {
			if !strings.HasPrefix(match[2], standardLibrary) && !strings.HasPrefix(match[2], "_testmain.go") {
				g.Calls = append(g.Calls, Call{Function: match[1], Place: match[2]})
			}
		}
		all = append(all, g)
	}
	return all
}

func (c Call) String() string { return path.Base(c.Function) + " (" + path.Base(c.Place) + ")" }

// IsOfCluster reports whether the function belongs to the simulation.
func (c Call) IsOfCluster() bool {
	return strings.Contains(c.Function, "/windtunnel/internal/")
}

// isOfUser is false for a library, whose files lie in a directory with its version.
func (c Call) isOfUser() bool { return !strings.Contains(c.Place, "@v") && !c.IsOfCluster() }

// IsOfCluster reports whether the goroutine waits inside the simulated cluster.
func (g *Goroutine) IsOfCluster() bool { return len(g.Calls) > 0 && g.Calls[0].IsOfCluster() }

// Where names the innermost call of a goroutine, and the user's call that has led there.
func (g *Goroutine) Where() string {
	if len(g.Calls) == 0 {
		return g.State + " in the standard library"
	}
	text := g.State + " in " + g.Calls[0].String()
	if i := slices.IndexFunc(g.Calls, Call.isOfUser); i > 0 {
		text += ", called by " + g.Calls[i].String()
	}
	return text
}

// rank orders goroutines by how likely they show a hang. A library's goroutines mostly wait for work, which is no sign of one.
func (g *Goroutine) rank() int {
	switch {
	case slices.ContainsFunc(g.Calls, Call.isOfUser):
		return 0
	case g.State == "chan send" || strings.Contains(g.State, "Mutex"):
		return 1
	}
	return 2
}

const placesMax = 12

// Places has an indented line for each place at which some of the goroutines wait, the user's code first.
func Places(goroutines []Goroutine) string {
	goroutines = slices.DeleteFunc(slices.Clone(goroutines), func(g Goroutine) bool { return len(g.Calls) == 0 || g.IsOfCluster() })
	slices.SortStableFunc(goroutines, func(a, b Goroutine) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.Where(), b.Where())) })
	var places []string
	counts := map[string]int{}
	for _, g := range goroutines {
		places = append(places, g.Where())
		counts[g.Where()]++
	}
	places = slices.Compact(places)
	var text strings.Builder
	for _, place := range places[:min(len(places), placesMax)] {
		fmt.Fprintf(&text, "  %d: %s\n", counts[place], place)
	}
	if len(places) > placesMax {
		fmt.Fprintf(&text, "  and %s\n", plural.Of(len(places)-placesMax, "more place"))
	}
	return text.String()
}
