package spec

import (
	"slices"
	"strings"
)

// Origin says where some values of an imported scenario come from. Without Measured, Default and Assumed, File states them.
type Origin struct {
	Of       []string `key:"of" need:"yes" doc:"The values, by their paths as in --set. A path covers the keys below it that have no origin of their own, and * is any name."`
	File     string   `key:"file" doc:"The file that states the values, or in which you would set them. It is relative to the directory in which the import ran."`
	Line     int64    `key:"line" default:"0" min:"0" max:"100000000" doc:"The line in that file; 0 is the whole file."`
	Column   int64    `key:"column" default:"0" min:"0" max:"100000000" doc:"The column at which the value begins; 0 is the whole line."`
	Measured string   `key:"measured" doc:"What reported the values, such as the running cluster."`
	Default  string   `key:"default" doc:"The product whose defaults the values are."`
	Assumed  string   `key:"assumed" doc:"Why the values are assumptions, and how to state them."`
	Unknown  bool     `key:"unknown" default:"false" doc:"The files set the values in a way that could not be evaluated. simrun check asks for such a value, and reports no risk in it."`
	Subject  string   `key:"subject" doc:"The entry of guessed that stands for this assumption. An assumption without a subject is unlikely to change a verdict."`
}

// Import is the arguments of simrun import. It lacks --var, whose values may be secrets.
type Import struct {
	Paths          []string `key:"paths" need:"yes" repeats:"yes" doc:"The files and directories, as the command named them."`
	Cluster        string   `key:"cluster" doc:"The value of --cluster."`
	SpringProfiles []string `key:"spring_profiles" repeats:"yes" doc:"The values of --spring-profile."`
}

// Unread is a file, or a part of a file, that an import could not apply.
type Unread struct {
	What string `key:"what" need:"yes" doc:"The place, and the flag or command that applies it."`
}

// OriginsOf returns the origins of the value at a path, such as topics.orders.config.min.insync.replicas. A value has several
// origins if several places state it, such as the file of each broker. The scenario need not set the value.
func (s *Scenario) OriginsOf(path string) []Origin {
	// The name of a topic may have dots, and orders must not be taken for a parent of orders.v2.
	topic := OfTopic.Named(s.ParseAddress(path).Owner).String()
	for {
		for _, matches := range []func(string) bool{
			func(of string) bool { return of == path },
			func(of string) bool { return matchesWildcard(of, path) },
		} {
			if found := s.originsWhere(matches); len(found) > 0 {
				return found
			}
		}
		switch dot := strings.LastIndexByte(path, '.'); {
		case dot < 0:
			return nil
		case path == topic:
			path = "topics"
		default:
			path = path[:dot]
		}
	}
}

func (s *Scenario) originsWhere(matches func(of string) bool) (found []Origin) {
	for _, o := range s.Origins {
		if slices.ContainsFunc(o.Of, matches) {
			found = append(found, o)
		}
	}
	return found
}

func matchesWildcard(pattern, path string) bool {
	before, after, isPattern := strings.Cut(pattern, "*")
	rest, begins := strings.CutPrefix(path, before)
	return isPattern && begins && strings.HasSuffix(rest, after)
}
