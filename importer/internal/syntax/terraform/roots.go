package terraform

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// deployment is a root module with its own variables.
type deployment struct {
	*cloud.Stack
	top    *module
	inputs hclsyntax.Attributes
	// requested and unloaded are the .tfvars files that need -var-file: those that the user has named, and the others.
	requested, unloaded []variablesFile
	// files has the absolute paths of the root's files, of its variables, and of the modules that it calls.
	files []string
}

type variablesFile struct {
	userfile.File
	values hclsyntax.Attributes
	// position is the order on the command line.
	position int
}

// The precedence of .tfvars files, from the weakest to the strongest.
const (
	defaultVariables = iota
	autoVariables
	requestedVariables
)

func (d *deployment) precedence(f userfile.File) int {
	switch name := strings.TrimSuffix(filepath.Base(f.Name), ".json"); {
	case userfile.Absolute(filepath.Dir(f.Name)) != userfile.Absolute(d.Path):
	case name == "terraform.tfvars":
		return defaultVariables
	case strings.HasSuffix(name, ".auto.tfvars"):
		return autoVariables
	}
	return requestedVariables
}

// withNeighbours adds the files that change the values of a named .tf file.
func (t *terraform) withNeighbours(files []userfile.File) (all []userfile.File) {
	seen := map[string]bool{}
	isNew := func(path string) bool {
		known := seen[userfile.Absolute(path)]
		seen[userfile.Absolute(path)] = true
		return !known
	}
	all = lists.Filter(files, func(f userfile.File) bool { return isNew(f.Name) })
	for _, f := range files {
		if f.Found || !userfile.IsTerraformName(f.Name) || !isNew(filepath.Dir(f.Name)) {
			continue
		}
		entries, _ := os.ReadDir(filepath.Dir(f.Name)) // Terraform could not list them either
		for _, entry := range entries {
			path := filepath.Join(filepath.Dir(f.Name), entry.Name())
			if (userfile.IsTerraformVariables(userfile.File{Name: path}) || isOverride(path) || userfile.IsTerragrunt(path)) &&
				userfile.IsRegular(path) && isNew(path) {
				neighbour, err := t.LoadFile(path)
				t.fail(err)
				neighbour.Found = true
				all = append(all, neighbour)
			}
		}
	}
	return all
}

// ownerOf returns the nearest root at or above a file, or "" for a file that all roots may share.
func ownerOf(f userfile.File, roots map[string]bool) string {
	for path := userfile.Absolute(f.Name); path != filepath.Dir(path); path = filepath.Dir(path) {
		if roots[filepath.Dir(path)] {
			return filepath.Dir(path)
		}
	}
	return ""
}

func (t *terraform) newDeployment(dir string, files []variablesFile) *deployment {
	d := &deployment{Stack: cloud.NewStack(t.Set, t.services, dir, "terraform"), inputs: hclsyntax.Attributes{}}
	d.top = t.newModule(d, dir, nil)
	slices.SortStableFunc(files, func(a, b variablesFile) int {
		if d.precedence(a.File) == requestedVariables && d.precedence(b.File) == requestedVariables {
			return cmp.Compare(a.position, b.position)
		}
		return cmp.Or(cmp.Compare(d.precedence(a.File), d.precedence(b.File)), cmp.Compare(filepath.Base(a.Name), filepath.Base(b.Name)))
	})
	for _, f := range files {
		switch {
		case d.precedence(f.File) != requestedVariables:
		case f.Found && !t.IsChosen(f.File):
			d.unloaded = append(d.unloaded, f)
			continue
		default:
			d.requested = append(d.requested, f)
		}
		maps.Copy(d.inputs, f.values)
		d.files = append(d.files, userfile.Absolute(f.Name))
		t.Files = lists.AppendNew(t.Files, f.Name)
	}
	return d
}

// noteUnloadedVariables must follow the evaluation, which shows the variables in use.
func (d *deployment) noteUnloadedVariables() {
	var names []string
	for _, f := range d.unloaded {
		if d.couldApply(f) {
			names = append(names, f.Name)
		}
	}
	if len(names) == 0 || !d.HasKafka {
		return
	}
	// The gap must lie in the chosen environment, because the gaps of other environments are dropped.
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(d.distanceOf(a), d.distanceOf(b)) })
	what := "these variables apply only on request. Name the file"
	if len(names) > 1 {
		what = "these variables and those of " + strings.Join(names[1:], ", ") + " apply only on request. Name one file"
	}
	d.Variants[fact.Origin{File: names[0]}] = names
	d.Pending.GapWithin(d.files, fact.Origin{File: names[0]}, fact.OfCluster|fact.Overrides, "%s: %s", what, d.CommandWith(names[0]))
}

// distanceOf is 0 for a file of the root's or the chosen environment, 1 for a file of none, and 2 for a file of another.
func (d *deployment) distanceOf(path string) int {
	environment := d.EnvironmentOf(path)
	isChosen := func(term string) bool { return cmp.Or(userfile.EnvironmentSynonyms[term], term) == environment }
	switch {
	case environment == "":
		return 1
	case environment == d.EnvironmentOf(d.Path) || slices.ContainsFunc(strings.Split(d.Options.Cluster, ","), isChosen):
		return 0
	}
	return 2
}

// couldApply reports whether a file sets a variable in use. A file that shares a variable with a named file is for another environment.
func (d *deployment) couldApply(f variablesFile) (inUse bool) {
	for name := range f.values {
		if slices.ContainsFunc(d.requested, func(named variablesFile) bool { return named.values[name] != nil }) {
			return false
		}
		_, used := d.top.known["var."+name]
		_, given := d.top.flagFor(name)
		inUse = inUse || used && !given
	}
	return inUse
}

// planCommand lets Terraform evaluate the root.
func (d *deployment) planCommand() string {
	tool, flags := "terraform", ""
	if d.Path != "." {
		tool += " -chdir=" + fact.Quoted(d.Path)
	}
	for _, f := range d.requested {
		path, _ := filepath.Rel(userfile.Absolute(d.Path), userfile.Absolute(f.Name)) // fails only between two drives
		flags += " -var-file=" + fact.Quoted(cmp.Or(path, userfile.Absolute(f.Name)))
	}
	return d.RenderCommand(fmt.Sprintf("%s plan%s -out=tfplan && %[1]s show -json tfplan", tool, flags), d.Path)
}

// trialsMax bounds the values that are tried to switch a resource on.
const trialsMax = 8

// noteSwitchedOff names the variable behind a count, for_each or other switch that leaves a block without instances.
func (m *module) noteSwitchedOff(a argument) {
	b := a.in.block
	if m.switchedOff[b] || a.expression == nil {
		return
	}
	m.switchedOff[b] = true
	names, literals := a.dependencies(func(cty.Value) bool { return true })
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "var.") })
	if len(names) == 0 {
		m.Warn(a.in.at(), "%s is switched off, so the scenario lacks it.", addressOf(b))
		return
	}
	flag := fact.Quoted(strings.TrimPrefix(a.enablingFlag(names, literals), "var."))
	m.deployment.Pending.Gap(a.in.at(), 0, "%s is switched off by %s. Add --var %s", addressOf(b), strings.Join(names, ", "), flag)
}

// enablingFlag tries the opposite of each variable, and the texts that the argument compares with.
func (a argument) enablingFlag(names []string, literals []cty.Value) string {
	trials := 0
	for _, name := range names {
		var values []cty.Value
		switch now := a.in.module.deployment.top.lookup(name, hcl.Range{}); {
		case keyText(now) == "true" || keyText(now) == "false":
			values = []cty.Value{cty.BoolVal(keyText(now) == "false")}
		case keyText(now) == "0":
			values = []cty.Value{cty.NumberIntVal(1)}
		case now.Type() == cty.String && a.in.module.deployment.top.declared(strings.TrimPrefix(name, "var."), "sensitive") == nil:
			values = literals
		}
		for _, v := range values[:min(len(values), trialsMax-trials)] {
			trials++
			result := a.in.module.supposing(name, v).outside().evaluate(a.expression)
			if n, _ := wholeNumber(result); n > 0 || keyText(result) == "true" || isCollection(result) && result.LengthInt() > 0 {
				return name + "=" + keyText(v)
			}
		}
	}
	return names[0] + "=VALUE"
}

// supposing returns the module as it would be with another value of one of the root's variables.
func (m *module) supposing(name string, v cty.Value) *module {
	if m.call == nil {
		root := m.newModule(m.deployment, m.dir, nil)
		root.known[name] = v
		return root
	}
	call := *m.call
	call.module = call.module.supposing(name, v)
	return m.newModule(m.deployment, m.dir, &call)
}
