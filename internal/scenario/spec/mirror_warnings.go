package spec

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// warningsOfMirror names what a mirror leaves out, given the scenarios of all clusters.
func (s *Scenario) warningsOfMirror(m *Mirror, parts []*Scenario) (warnings []string) {
	if len(parts) == 0 {
		return nil
	}
	source, target := parts[slices.Index(s.clusterNames(), m.From)], parts[slices.Index(s.clusterNames(), m.To)]
	var topics, assumed []string
	for i := range s.Topics { // a failover can bring the source any topic
		topics = append(topics, s.Topics[i].Name)
	}
	uncopied := lists.Filter(source.Part.Declared, func(name string) bool { return !m.Settings.Copies(name) })
	for _, pattern := range idlePatterns(m.Settings.Topics, topics) {
		text := fmt.Sprintf("The pattern %q of mirror %s matches no topic.", pattern, m.Name)
		if len(uncopied) > 0 {
			text += " The mirror does not copy " + yamltree.ListNames(uncopied) + "."
		}
		warnings = append(warnings, text)
	}
	for _, pattern := range idlePatterns(m.Settings.Groups, s.groupNames()) {
		warnings = append(warnings, fmt.Sprintf("The pattern %q of mirror %s matches no group.", pattern, m.Name))
	}
	for _, flow := range target.Part.Inflows {
		if flow.Mirror.Name != m.Name || source.Topic(flow.Source).History.Size == 0 {
			continue
		}
		kept, age := target.Topic(flow.Copy).Settings.RetentionMillis, source.Topic(flow.Source).InitialHistory().Age
		if m.StartAt == nil {
			assumed = append(assumed, flow.Source)
		} else if kept >= 0 && kept < age.Milliseconds() && kept != source.Topic(flow.Source).Settings.RetentionMillis {
			warnings = append(warnings, fmt.Sprintf("Copies keep their timestamps, so the retention of %s in %s deletes the oldest history "+
				"as soon as mirror %s has copied it.", flow.Copy, m.To, m.Name))
		}
	}
	if len(assumed) > 0 {
		warnings = append(warnings, fmt.Sprintf("Mirror %s is taken to have copied the history of %s before the run. "+
			"To rehearse a migration, give the mirror start_at: 0s.", m.Name, yamltree.ListNames(assumed)))
	}
	return warnings
}

// idlePatterns returns the patterns of a filter that match none of some names.
func idlePatterns(f mirrorconfig.Filter, names []string) []string {
	return lists.Filter(f.Include, func(pattern string) bool {
		return pattern != ".*" && pattern != "" && !slices.ContainsFunc(names, mirrorconfig.Filter{Include: []string{pattern}}.Matches)
	})
}
