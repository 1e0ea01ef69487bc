package consumer

import (
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// regexRefreshMinMillis is how long at least regular expressions are left alone although
// there are new topics, which come in a burst.
const regexRefreshMinMillis = 10_000

// checkRegex refuses what is no regular expression. One that the group has is one.
func checkRegex(g *Group, text string) *Error {
	if _, known := g.regex(text); text == "" || known {
		return nil
	}
	if _, err := regexp.Compile(text); err != nil {
		return modern.Refuse(kerr.InvalidRegularExpression, "SubscribedTopicRegex `%s` is not a valid regular expression: %s.", text, err)
	}
	return nil
}

// refreshRegexes finds the topics of the group's regular expressions, if one of them is new or
// there may be other topics by now. They are resolved all together, so that new topics
// cause one new assignment, with the rights of the member whose heartbeat it is. It tells whether
// any of them stands for other topics than before.
func (d *Draft) refreshRegexes(env *Env, changed bool) (resolved bool) {
	if changed {
		d.forgetRegexes()
	}
	var texts []string
	for _, m := range d.Members {
		if m.Subscription != nil && m.Regex != "" {
			texts = append(texts, m.Regex)
		}
	}
	slices.Sort(texts)
	texts = slices.Compact(texts)
	if len(texts) == 0 || !d.regexesDue(env, len(texts)) {
		return false
	}
	for _, text := range texts {
		next := Resolved{Topics: matching(env, text), Version: env.Image.Offset, Timestamp: env.Now}
		i, known := d.regex(text)
		resolved = resolved || !known || !slices.Equal(d.Regexes[i].Topics, next.Topics)
		d.put(KeyRegex, text, &next)
	}
	return resolved
}

func (d *Draft) regexesDue(env *Env, subscribed int) bool {
	if len(d.Regexes) != subscribed {
		return true
	}
	last := &d.Regexes[0] // as good as any other
	return env.Now > last.Timestamp+env.Settings.RegexRefreshIntervalMillis ||
		env.Now > last.Timestamp+regexRefreshMinMillis && last.Version < env.NewTopics
}

// matching returns the topics whose whole name a regular expression matches and of which the
// member may know.
func matching(env *Env, text string) (names []string) {
	whole, err := regexp.Compile(`\A(?:` + text + `)\z`)
	if err != nil {
		return nil // another coordinator took it for one
	}
	for _, t := range env.Image.Topics {
		if whole.MatchString(t.Name) && env.MayDescribe(t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// topicsOf returns the names to which a member subscribes, sorted, also by way of its regular
// expression.
func (g *Group) topicsOf(m *Member) []string {
	i, ok := g.regex(m.Regex)
	if !ok {
		return m.Topics
	}
	list := slices.Concat(m.Topics, g.Regexes[i].Topics)
	slices.Sort(list)
	return slices.Compact(list)
}
