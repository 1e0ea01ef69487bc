package patch

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/kafkaenv"
)

// This file knows where each format takes a setting that the user has left out.

// keys asks the owner's platform. Some keys begin at the top of the document, and the others at the owner's mapping.
func (p proposer) keys(fromRoot bool) []inventory.Key {
	keysOf := p.now.keys[p.owner]
	if keysOf == nil || p.name == brokers || p.name == controllers {
		return nil
	}
	return lists.Filter(keysOf(p.name, p.value), func(k inventory.Key) bool { return k.FromRoot == fromRoot && k.At.File == "" })
}

func settingOf(k inventory.Key) setting { return setting{k.Section, k.Name, k.Value} }

func (p proposer) inApplication(f *file, home origin) (edits []edit) {
	d := parseYAML(f, home.Line)
	for _, k := range p.keys(true) {
		s := settingOf(k)
		if d.root != nil {
			edits = append(edits, d.add(d.root, s)...)
		} else {
			edits = append(edits, addProperty(f, home.Line, s)...)
		}
	}
	return edits
}

// addProperty adds a line after the most similar line, from a client's first line to the end of its document.
func addProperty(f *file, first int, s setting) []edit {
	path := s.path()
	best, longest := first, 0
	for line := first; line <= len(f.starts) && !strings.HasSuffix(f.line(line), "---"); line++ {
		text := strings.TrimSpace(f.line(line))
		shared := 0
		for shared < min(len(text), len(path)) && text[shared] == path[shared] {
			shared++
		}
		if shared == len(path) {
			return nil
		}
		if shared = strings.Count(path[:shared], "."); shared >= max(longest, 1) {
			best, longest = line, shared
		}
	}
	for strings.HasSuffix(f.line(best), `\`) {
		best++
	}
	return []edit{f.insertAfter(best, indentOf(f.line(first))+path+"="+s.value)}
}

func (p proposer) inManifest(f *file, home origin) (edits []edit) {
	d := parseYAML(f, home.Line)
	isStated := p.now.isWritten(p.key)
	around := d.mappingsAround(home)
	for _, k := range p.keys(false) {
		for _, n := range around {
			if !k.IsItem {
				edits = append(edits, d.add(n, settingOf(k))...)
			} else if !isStated { // the list would have the name twice
				edits = append(edits, d.addItem(n, settingOf(k), k.Value)...)
			}
		}
	}
	if p.kind == ofNodes && !isStated {
		for _, n := range around {
			edits = append(edits, p.inEnvironment(d, n)...)
		}
		edits = append(edits, p.inChartValues()...)
	}
	return edits
}

// inEnvironment sets a variable of a service of Compose, or of a pod's container.
func (p proposer) inEnvironment(d document, n *yaml.Node) (edits []edit) {
	prefixes := []string{kafkaenv.Prefix, kafkaenv.BitnamiPrefix}
	if strings.Contains(d.text, "bitnami") || strings.Contains(d.text, kafkaenv.BitnamiPrefix) {
		slices.Reverse(prefixes)
	}
	value := strconv.Quote(p.value)
	containers := []*yaml.Node{n}
	if list := cmp.Or(lookup(n, "spec.template.spec.containers"), lookup(n, "spec.containers")); list != nil {
		containers = list.Content
	}
	for _, prefix := range prefixes {
		name := prefix + variableOf(p.name)
		if p.now.Cluster.ManagedBy == inventory.ByCompose {
			edits = append(edits, d.add(n, setting{"environment", name, value})...)
			edits = append(edits, d.addItem(n, setting{name: "environment"}, name+"="+p.value)...)
			continue
		}
		for _, container := range containers {
			if lookup(container, "image") != nil {
				edits = append(edits, d.addItem(container, setting{name: "env"}, "name: "+name, "value: "+value)...)
			}
		}
	}
	return edits
}

// inChartValues adds a property of the brokers to the values of a chart, under the key that the chart's platform names.
func (p proposer) inChartValues() (edits []edit) {
	if p.now.Cluster.Keys == nil {
		return nil
	}
	for _, k := range p.now.Cluster.Keys(p.name, p.value) {
		f, err := p.tree.open(k.At.File)
		if k.At.File == "" || err != nil {
			continue
		}
		d := parseYAML(f, k.At.Line)
		switch mappings := d.mappingsAround(k.At); {
		case k.IsLine && k.Name == "":
			edits = append(edits, f.insertAfter(k.At.Line-1, indentOf(f.line(k.At.Line))+k.Value))
		case len(mappings) == 0:
		case k.IsLine:
			edits = append(edits, d.addText(mappings[0], settingOf(k))...)
		case k.IsItem:
			edits = append(edits, d.addItem(mappings[0], settingOf(k), strings.Split(k.Value, "\n")...)...)
		default:
			edits = append(edits, d.add(mappings[0], settingOf(k))...)
		}
	}
	return edits
}

// addText sets a key that is missing or empty to a block of text with one line.
func (d document) addText(n *yaml.Node, s setting) []edit {
	if old := lookup(n, s.path()); old != nil {
		indent := indentOf(d.line(old.Line)) + d.indentStep()
		text := "|\n" + indent + s.value
		if old.Style == 0 { // the key has no value at all
			text = " " + text
		}
		return []edit{d.replace(d.startOf(old), d.endOf(old), text)}
	}
	text := entry{d.word(s.name) + ": " + strconv.Quote(s.value), []string{s.name + ": |", d.indentStep() + s.value}}
	if s.section == "" {
		return d.extend(n, text)
	}
	path, name := "", s.section
	if dot := strings.LastIndex(s.section, "."); dot >= 0 {
		path, name = s.section[:dot], s.section[dot+1:]
	}
	return d.addValue(n, setting{section: path, name: name}, entry{"{ " + text.flow + " }", text.block})
}

// inCloudFormation gives a cluster with MSK's default configuration a configuration of its own.
func (p proposer) inCloudFormation(f *file, home origin) []proposal {
	d := parseYAML(f, home.Line)
	path := d.keysTo(f.end(home.Line))
	if p.kind != ofCluster || !strings.Contains(p.name, ".") || len(path) < 2 || path[0] != "Resources" {
		return nil
	}
	name := path[1] + "Configuration"
	info := fmt.Sprintf(`{ "Arn": { "Ref": %q }, "Revision": { "Fn::GetAtt": [%[1]q, "LatestRevision.Revision"] } }`, name)
	reference := d.addValue(d.root, setting{section: "Resources." + path[1] + ".Properties", name: "ConfigurationInfo"},
		entry{info, []string{"Arn: !Ref " + name, "Revision: !GetAtt " + name + ".LatestRevision.Revision"}})
	ownName, text, step := "${AWS::StackName}-"+path[1], p.name+"="+p.value, d.indentStep()
	const inJSON = `{ "Type": "AWS::MSK::Configuration", "Properties": { "Name": { "Fn::Sub": %q }, "ServerProperties": %q } }`
	resource := d.addValue(d.root, setting{section: "Resources", name: name}, entry{fmt.Sprintf(inJSON, ownName, text), []string{
		"Type: AWS::MSK::Configuration", "Properties:", step + "Name: !Sub " + ownName, step + "ServerProperties: |", step + step + text,
	}})
	if reference == nil || resource == nil {
		return nil
	}
	return []proposal{inOrder(reference[:1], resource[:1])}
}
