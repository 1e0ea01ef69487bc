package patch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// described returns the sentences that package tuning has for a change.
func (c change) described() tuning.Sentences {
	owner := string(c.kind)
	if c.name == controllers && c.ofZooKeeper {
		owner = "zookeeper"
	}
	if c.isHardware() && c.name != machine { // a link has a bandwidth too
		c.name = c.at.Key
	}
	return tuning.Documented().Describe(owner, c.name, c.Value)
}

// sentence leaves {owner} to be filled in.
func (c change) sentence() string {
	value := c.Value
	switch c.name {
	case zones:
		return fmt.Sprintf("Spread the %s evenly over %d zones.", c.nodesText(c.owner), 1+strings.Count(value, ","))
	case "throttle":
		value = strings.TrimSuffix(value, "/s")
	case "dns_cache":
		length, _ := quantity.ParseDuration(value) // the loader has accepted it
		value = fmt.Sprintf("%.0f", length.Seconds())
	}
	other := "Change what the scenario calls " + c.Path + " to {value}."
	if c.at.Kind == spec.OfQuota {
		other = "Set the quota " + c.name + " to {value}, with kafka-configs (" + c.Path + " in the scenario)."
	}
	return strings.ReplaceAll(cmp.Or(c.described().Step, other), "{value}", value)
}

func (c change) nodesText(role string) string {
	if role == controllers && c.ofZooKeeper {
		return "ZooKeeper servers"
	}
	return role
}

// followUp is what a running cluster needs once its files have a change.
func (c change) followUp() string {
	if c.isExplained {
		return ""
	}
	return c.described().FollowUp
}

func (c change) withSite(sentence string) string {
	if c.site == "" || sentence == "" {
		return sentence
	}
	return "In " + c.site + ": " + sentence
}

// addSentences writes a sentence that several owners share only once.
func (in *Instructions) addSentences(changes []change, sentenceOf func(change) string) {
	var texts []string
	owners := map[string][]string{}
	for _, c := range changes {
		text := c.withSite(sentenceOf(c))
		texts = lists.AppendNew(texts, text)
		owner := c.owner
		if c.name == ephemeral {
			owner = c.nodesText(owner)
		}
		owners[text] = lists.AppendNew(owners[text], owner)
	}
	for _, text := range texts {
		in.addSteps(strings.ReplaceAll(text, "{owner}", yamltree.ListNames(owners[text])))
	}
}

// describe adds the changes that edit no file.
func (in *Instructions) describe(changes []change) {
	var inWords []change
	var snippets []Snippet
	for _, c := range changes {
		if line := c.line(); line != "" {
			snippets = addLine(snippets, c.home(), line)
		} else {
			inWords = append(inWords, c)
		}
	}
	in.Snippets = joinEqual(snippets)
	in.addSentences(inWords, change.sentence)
	isSaid := func(c change) bool { return c.name == factor && c.kind != ofMirror }
	in.addSentences(slices.DeleteFunc(slices.Clone(changes), isSaid), change.followUp)
}

// joinEqual makes one snippet of those that differ only in their owners. An import has a producer for each topic.
func joinEqual(snippets []Snippet) (joined []Snippet) {
	var owners [][]string
	for _, s := range snippets {
		split := strings.LastIndex(s.File, " ") + 1
		home, owner := s.File[:split], s.File[split:]
		i := slices.IndexFunc(joined, func(other Snippet) bool { return other.File == home && slices.Equal(other.Lines, s.Lines) })
		if i < 0 {
			joined = append(joined, Snippet{home, s.Lines})
			owners = append(owners, []string{owner})
		} else {
			owners[i] = append(owners[i], owner)
		}
	}
	for i := range joined {
		joined[i].File += yamltree.ListNames(owners[i])
	}
	return joined
}

// Snippets returns a cure without regard to the user's files. A step in words is a comment.
func Snippets(s *spec.Scenario, cure []reports.Change) (list []Snippet) {
	for _, c := range parseChanges(s, layoutOf(s), cure) {
		list = addLine(list, c.home(), cmp.Or(c.line(), c.comment(strings.ReplaceAll(c.withSite(c.sentence()), "{owner}", c.owner))))
	}
	return list
}

func addLine(list []Snippet, file, line string) []Snippet {
	i := slices.IndexFunc(list, func(s Snippet) bool { return s.File == file })
	if i < 0 {
		return append(list, Snippet{file, []string{line}})
	}
	list[i].Lines = addOption(list[i].Lines, line)
	return list
}

func printable(text string) string { return strings.Map(yamltree.Printable, text) }
