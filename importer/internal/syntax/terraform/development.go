package terraform

import (
	"cmp"
	"maps"
	"regexp"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// A root's defaults often describe a cluster for development, and a pipeline supplies the values of production. Such a default,
// and whatever it selects, is unknown until the user names the environment.

var (
	otherEnvironment = regexp.MustCompile(`(?i)^(dev|development|test|testing|local|sandbox|demo|qa|uat|stage|staging|stg|preprod)$`)
	// otherEnvironment cannot list every team's names, so a variable with such a name must have a default that means production.
	environmentVariable = regexp.MustCompile(`(?i)^(\w+_)?(env|environment|stage)(_name)?$`)
	productionDefault   = regexp.MustCompile(`(?i)^(prod|prd|live|$)`)
	productionValue     = regexp.MustCompile(`(?i)"(prod|production|prd)"|\b(prod|production|prd) *=`)
)

// developmentEnvironment returns the root's variable that names the environment, if that has a default such as dev.
func (m *module) developmentEnvironment() (name string) {
	for _, b := range m.blocks {
		if b.Type != "variable" || len(b.Labels) != 1 || !m.selectsOtherEnvironment(b.Labels[0]) {
			continue
		}
		if !m.hasDefault(b.Labels[0]) {
			return ""
		}
		name = cmp.Or(name, b.Labels[0])
	}
	return name
}

func (m *module) selectsOtherEnvironment(variable string) bool {
	value := m.defaultText(variable)
	return otherEnvironment.MatchString(value) || environmentVariable.MatchString(variable) && !productionDefault.MatchString(value)
}

// likelyProduction returns the name of production as the root's files spell it.
func (m *module) likelyProduction() string {
	for _, b := range m.blocks {
		if parts := productionValue.FindSubmatch(b.Range().SliceBytes([]byte(m.sources[b.TypeRange.Filename]))); parts != nil {
			return string(parts[1]) + string(parts[2])
		}
	}
	return "prod"
}

func (m *module) hasDefault(variable string) bool {
	byDefault := m.declared(variable, "default")
	return byDefault != nil && m.input(variable).expression == byDefault
}

func (m *module) defaultText(variable string) string {
	if e := m.declared(variable, "default"); e != nil {
		return keyText(m.outside().evaluate(e))
	}
	return ""
}

// whyForDevelopment returns "" unless a variable of a root has its default, and that default is not meant for production.
func (m *module) whyForDevelopment(variable string) string {
	d, declaration := m.deployment, m.named["var."+variable]
	if m.call != nil || declaration == nil {
		return ""
	}
	hasEnvironment := len(d.requested) > 0 || d.EnvironmentOf(declaration.TypeRange.Filename) != ""
	if hasEnvironment || !m.hasDefault(variable) {
		return ""
	}
	name := m.developmentEnvironment()
	if name == "" {
		return ""
	}
	likely := m.likelyProduction()
	at := placeOf(m.declared(name, "default").Range()).Assuming(
		"the defaults of this root are those of %s = %s. Give the values of production, with --var %[1]s=%[3]s or a .tfvars file.",
		name, fact.Quoted(m.defaultText(name)), likely)
	m.Selecting = lists.AppendNew(m.Selecting, fact.Prop(name, likely, at))
	return at.Why
}

// assuming returns a copy of a trail in which every value is an assumption. An empty reason changes nothing.
func (t *trail) assuming(why string) *trail {
	if t == nil || why == "" || t.at.InDoubt() {
		return t
	}
	assumed := *t
	assumed.at, assumed.unlisted = t.at.Assuming("%s", why), t.unlisted.assuming(why)
	assumed.at.IsUnknown = true
	assumed.parts = maps.Clone(t.parts)
	for key, part := range t.parts {
		assumed.parts[key] = part.assuming(why)
	}
	return &assumed
}

// doubtIn returns the reason for which a value that an expression uses is an assumption, or "".
func (i *instance) doubtIn(e hclsyntax.Expression) string {
	for _, traversal := range e.Variables() {
		if root, _ := reference(traversal); root != "var" && root != "local" {
			continue
		}
		if t := i.traceSelection(&hclsyntax.ScopeTraversalExpr{Traversal: traversal}); t != nil && t.at.Kind == fact.Assumed {
			return t.at.Why
		}
	}
	return ""
}
