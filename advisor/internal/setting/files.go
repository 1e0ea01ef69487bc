package setting

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Files knows where the values of a scenario come from.
type Files struct {
	// Source is the user's scenario, with its origins and expectations.
	Source *spec.Scenario
	// Written is the file of a scenario that was not imported. It may be nil.
	Written *yamltree.Node

	// origins is by path. A search asks for the same thousands of paths many times.
	origins map[string][]spec.Origin
}

// OriginsOf returns the origins of the value at a path.
func (f *Files) OriginsOf(path string) []spec.Origin {
	if f.origins == nil {
		f.origins = map[string][]spec.Origin{}
	}
	if _, isKnown := f.origins[path]; !isKnown {
		f.origins[path] = f.Source.OriginsOf(path)
	}
	return f.origins[path]
}

// Place is where the user would make a change. File is empty if no file describes the value, and Line is 0 for a whole file.
type Place struct {
	File   string `json:"file,omitempty"`
	Line   int64  `json:"line,omitempty"`
	Column int64  `json:"column,omitempty"`
}

// Location is FILE:LINE, or as much of that as is known.
func (p Place) Location() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// IsAssumed reports whether the value at a path is an assumption that the scenario still lists under guessed.
func (f *Files) IsAssumed(path string) bool {
	isGuess := func(o spec.Origin) bool { return slices.Contains(f.Source.Guessed, o.Subject) }
	return slices.ContainsFunc(f.OriginsOf(path), isGuess)
}

// Assumes is IsAssumed for a setting.
func (f *Files) Assumes(s Setting) bool { return f.IsAssumed(s.Path) }

// IsUnknown reports whether the files set the value at a path in a way that could not be evaluated, and no answer states it.
func (f *Files) IsUnknown(path string) bool {
	return slices.ContainsFunc(f.OriginsOf(path), func(o spec.Origin) bool {
		return o.Unknown && slices.Contains(f.Source.Guessed, o.Subject)
	})
}

// IsWritten reports whether the user's files set a property, so that the user can remove it. An import also writes out the
// defaults of a library's version, a framework or an image. Such a value has the place of its owner or,
// for the brokers, the whole line of an assumed value that it follows from.
func (f *Files) IsWritten(at spec.Address) bool {
	path := at.String()
	ofOwner := f.OriginsOf(strings.TrimSuffix(path, "."+at.Property))
	isWritten := func(o spec.Origin) bool {
		isHere := func(owner spec.Origin) bool {
			return owner.File == o.File && owner.Line == o.Line && owner.Column == o.Column
		}
		followsAssumption := slices.ContainsFunc(ofOwner, isHere) || at.Kind == spec.OfCluster && o.Column == 0
		return o.Default == "" && (o.Assumed == "" || !followsAssumption)
	}
	return len(f.OriginsOf(path)) == 0 || slices.ContainsFunc(f.OriginsOf(path), isWritten)
}

// PlaceOf returns where the user would change the value at a path: in the scenario itself, if that was not imported.
func (f *Files) PlaceOf(path string) Place {
	if len(f.Source.Origins) == 0 {
		if f.Written == nil {
			return Place{File: f.Source.File}
		}
		n := f.Written.Locate(path)
		return Place{File: f.Source.File, Line: int64(n.Line), Column: int64(n.Column)}
	}
	if places := f.PlacesOf(path); len(places) > 0 {
		return places[0]
	}
	return Place{}
}

// PlacesOf returns each place in the imported files that decides the value at a path.
func (f *Files) PlacesOf(path string) (places []Place) {
	for _, o := range f.OriginsOf(path) {
		if o.File != "" {
			places = append(places, Place{File: o.File, Line: o.Line, Column: o.Column})
		}
	}
	return places
}

// ByPlace groups the settings that one line of a file decides.
func (f *Files) ByPlace(settings []Setting) (groups [][]Setting) {
	type key struct {
		Place
		kind, name, value string
	}
	index := map[key]int{}
	for _, s := range settings {
		k := key{f.PlaceOf(s.Path), s.Kind, s.Name, s.Value}
		if _, known := index[k]; !known {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], s)
	}
	return groups
}
