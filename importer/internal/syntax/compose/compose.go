// Package compose merges the files of a Compose project, and applies their variables.
package compose

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/kafka/kafkaenv"
)

// Compose's own library is not used: its model has no lines or columns, which every value needs here.

// LoadProjects merges the files as Compose does: those that are named, in order, or else the default file and its override.
func LoadProjects(r *userfile.Set, files []userfile.File) (list []*Project) {
	var keys []string
	projects := map[string][]userfile.File{}
	for _, f := range files {
		key := f.Name
		if !f.Found || userfile.ComposeName.MatchString(filepath.Base(f.Name)) {
			key = userfile.Absolute(filepath.Dir(f.Name))
		}
		if !f.Found && len(keys) > 0 && !strings.Contains(f.Text, "image") { // it only changes the services of the file before
			key = keys[len(keys)-1]
		}
		if projects[key] == nil {
			keys = append(keys, key)
		}
		if f.Found && !strings.Contains(filepath.Base(f.Name), ".override.") {
			projects[key] = append([]userfile.File{f}, projects[key]...)
		} else {
			projects[key] = append(projects[key], f)
		}
	}
	loaded := map[string]*Project{}
	for _, key := range keys {
		if slices.ContainsFunc(projects[key], func(f userfile.File) bool { return !f.Found || userfile.MentionsKafka(f.Text) }) {
			loaded[key] = loadProject(r, projects[key])
		}
	}
	for _, key := range keys {
		if p := loaded[key]; p != nil && !r.Included[userfile.Absolute(p.Parts[0].Name)] {
			list = append(list, p)
		}
	}
	return list
}

// Project is the services of some Compose files.
type Project struct {
	*userfile.Set
	Parts    []userfile.File
	dotEnv   map[string]fact.Property
	Services *tree.Node
}

func loadProject(r *userfile.Set, files []userfile.File) *Project {
	p := &Project{Set: r, Parts: files, dotEnv: map[string]fact.Property{}}
	if f, ok := r.LoadBeside(p.Parts[0].Name, ".env"); ok {
		for _, v := range p.ParseEnvFile(f) {
			p.dotEnv[v.Name] = v
		}
	}
	for _, f := range files {
		p.Services = tree.Merge(p.Services, p.servicesOf(f, 0))
	}
	return p
}

// servicesOf returns the services of a file and of the files that it includes, with variables and extends applied.
func (p *Project) servicesOf(f userfile.File, depth int) (all *tree.Node) {
	root := p.parse(f, depth)
	for _, include := range root.Get("include").Items() {
		for _, path := range cmp.Or(include.Get("path"), include).Words() {
			if other, ok := p.LoadBeside(f.Name, path); ok {
				all = tree.Merge(all, p.servicesOf(other, depth+1))
			} else {
				p.Gap(include.At, fact.OfCluster, "the included file is missing. Run: %s", p.Command())
			}
		}
	}
	services := root.Get("services")
	for i := 0; services != nil && i < len(services.Keys); i++ {
		services.Values[i] = p.extended(f, services, services.Values[i], depth)
	}
	return tree.Merge(all, services)
}

func (p *Project) Command() string {
	command := "docker compose"
	for _, f := range p.Parts {
		command += " -f " + fact.Quoted(f.Name)
	}
	return p.RenderCommand(command+" config", p.Parts[0].Name)
}

func (p *Project) parse(f userfile.File, depth int) (root *tree.Node) {
	if depth > userfile.DepthMax {
		p.Failed = cmp.Or(p.Failed, userfile.TooDeep(f.At(0)))
		return nil
	}
	documents, err := p.ParseYAML(f, func(string) bool { return true })
	p.Failed = cmp.Or(p.Failed, err)
	root = tree.Merge(nil, documents...)
	p.Files = append(p.Files, f.Name)
	for _, service := range root.Get("services").Entries() {
		toMapping(service.Get("environment"), func(entry string) (string, string, bool) { return strings.Cut(entry, "=") })
		for name, value := range service.Get("environment").Entries() {
			// Compose ignores this tag where the service that it resets extends another service.
			if value.Tag == "!reset" && strings.HasPrefix(name, kafkaenv.Prefix) {
				p.Gap(value.At, fact.OfBrokers|fact.Overrides, "only Compose knows whether !reset applies here. Run: %s", p.Command())
			}
		}
		// Compose appends these lists where it merges two services.
		for _, key := range []string{"env_file", "volumes"} {
			toMapping(service.Get(key), func(entry string) (string, string, bool) { return entry, entry, true })
		}
	}
	root.Walk(func(t *tree.Node) { t.Text, t.At = p.interpolate(t.Text, t.At) })
	return root
}

// toMapping rewrites a list such as [NAME=VALUE] in place. A name without a value takes it from the shell.
func toMapping(list *tree.Node, split func(entry string) (key, value string, hasValue bool)) {
	if list == nil {
		return
	}
	if list.Kind == yaml.ScalarNode {
		list.Values, list.Kind = []*tree.Node{new(*list)}, yaml.SequenceNode
	}
	for i, item := range list.Items() {
		key, value, hasValue := split(cmp.Or(item.Get("path"), item.Get("target"), item).String())
		list.Keys = append(list.Keys, strings.TrimSpace(key))
		if !hasValue {
			list.Values[i] = nil
		} else if item.String() != "" {
			item.At.Column += len(item.Text) - len(value)
			item.Text = value
			if item.IsQuoted {
				item.At.Column++
			}
		}
	}
	list.Kind = yaml.MappingNode
	for i, value := range list.Values {
		if value == nil {
			list.Values[i] = &tree.Node{At: list.At, Kind: yaml.ScalarNode, Text: "${" + list.Keys[i] + "}"}
		}
	}
}

func (p *Project) extended(f userfile.File, services, service *tree.Node, depth int) *tree.Node {
	extends := service.Get("extends")
	if extends == nil {
		return service
	}
	if depth > userfile.DepthMax {
		p.Failed = cmp.Or(p.Failed, userfile.TooDeep(extends.At))
		return nil
	}
	p.Values += len(services.Keys) / 16 // the search for the base
	if p.Values > userfile.ValuesMax {
		p.Failed = cmp.Or(p.Failed, userfile.TooManyValues(extends.At))
		return nil
	}
	if path := extends.Get("file"); path != nil && path.Text != filepath.Base(f.Name) {
		f, _ = p.LoadBeside(f.Name, path.Text)
		services = p.parse(f, depth+1).Get("services")
	}
	base := services.Get(cmp.Or(extends.Get("service"), extends).Text)
	if base == nil {
		p.Gap(extends.At, fact.OfCluster, "the service that this one extends is missing. Run: %s", p.Command())
	}
	merged := tree.Merge(p.extended(f, services, base, depth+1), service)
	if merged == nil { // the service has the tag !reset
		return nil
	}
	p.Values += len(merged.Keys) + len(merged.Get("environment").Flatten(""))
	return merged.WithValue(nil, "extends").PlacedAt(service.At)
}

// composeVariable matches the innermost $NAME, or ${NAME} with an operator such as :- and its argument.
var composeVariable = regexp.MustCompile(`\$([A-Za-z_]\w*)|\$\{(\w+)(?:(:?)([-+?])([^${}]*))?\}`)

// interpolate follows Compose's rules, with --var in the place of the shell's environment.
func (p *Project) interpolate(text string, at fact.Origin) (string, fact.Origin) {
	const escaped = "\x00"
	text = strings.ReplaceAll(text, "$$", escaped)
	for range userfile.SubstitutionsMax {
		parts := composeVariable.FindStringSubmatch(text)
		if parts == nil || len(text) > userfile.ValueBytesMax {
			break
		}
		name, emptyIsUnset, operator, argument := parts[1]+parts[2], parts[3] == ":", parts[4], parts[5]
		v, isSet := p.Variable(name, func(name string) (fact.Property, bool) { v, ok := p.dotEnv[name]; return v, ok })
		isSet = isSet && (v.Value != "" || !emptyIsUnset)
		switch {
		case isSet && operator == "+":
			v.Value = argument
		case isSet && (parts[0] == text || v.At.InDoubt()):
			at = v.At
		case isSet:
		case operator == "-":
			v.Value = argument
			at = at.Assuming(userfile.HasDefaultOf, "this value", name)
		default:
			v.Value = fact.MarkUnresolved(name)
		}
		text = strings.Replace(text, parts[0], strings.ReplaceAll(v.Value, "$", escaped), 1)
	}
	return strings.ReplaceAll(text, escaped, "$"), at
}

var envLine = regexp.MustCompile(`^(\s*(?:export\s+)?([\w.]+)\s*[=:]\s*)(.*)`)

func (p *Project) ParseEnvFile(f userfile.File) (list []fact.Property) {
	for i, line := range strings.Split(f.Text, "\n") {
		if parts := envLine.FindStringSubmatch(line); parts != nil {
			value := strings.Trim(strings.TrimSpace(fact.InlineComment.ReplaceAllString(parts[3], "")), `"'`)
			value, at := p.interpolate(value, fact.Origin{File: f.Name, Line: i + 1, Column: len(parts[1]) + 1})
			list = append(list, fact.Prop(parts[2], value, at))
		}
	}
	return list
}
