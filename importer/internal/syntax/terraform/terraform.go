// Package terraform evaluates roots, plans and states without providers. What only Terraform can know is unresolved.
package terraform

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The limits of Terraform files. The parser recurses for each operator, so tokens are bounded as well as brackets.
const (
	terraformBytesMax = 2 << 20
	tokensMax         = 250_000
	// stepsMax bounds the instances of resources and modules and the turns of for expressions, together.
	stepsMax = 1_000_000
)

func isOverride(path string) bool {
	return strings.HasSuffix("_"+strings.TrimSuffix(filepath.Base(path), ".json"), "_override.tf")
}

// terraform is all Terraform files of an import.
type terraform struct {
	*userfile.Set
	services []*cloud.Service
	// directories has the blocks of each module, by absolute path.
	directories map[string][]*hclsyntax.Block
	sources     map[string]string
	// overrides has the override files of each module, by absolute path.
	overrides map[string][]userfile.File
	// includes has the files of file() and templatefile(), by path.
	includes    map[string]userfile.File
	switchedOff map[*hclsyntax.Block]bool
	steps       int
	// failure is a broken limit, or a file of a module that is not valid. It ends the import.
	failure error
}

// Read evaluates each root, and hands its resources to the services.
func Read(r *userfile.Set, services []*cloud.Service, files []userfile.File) error {
	t := &terraform{
		Set: r, services: services, directories: map[string][]*hclsyntax.Block{}, sources: map[string]string{},
		overrides: map[string][]userfile.File{}, includes: map[string]userfile.File{}, switchedOff: map[*hclsyntax.Block]bool{},
	}
	var directories []string
	var variables, terragrunt []userfile.File
	for _, f := range t.withNeighbours(files) {
		switch dir := filepath.Dir(f.Name); {
		case userfile.IsTerraformVariables(f):
			variables = append(variables, f)
		case userfile.IsTerragrunt(f.Name):
			terragrunt = append(terragrunt, f)
		default:
			directories = lists.AppendNew(directories, dir)
			t.parse(f)
		}
	}
	called := t.calledDirectories(directories)
	deployments := t.readRoots(slices.DeleteFunc(directories, func(dir string) bool { return called[userfile.Absolute(dir)] }), variables)
	for _, d := range deployments {
		offered := d.Declare()
		d.noteUnloadedVariables()
		if !offered && d.HasKafka {
			d.ReportGaps()
		}
	}
	for _, f := range terragrunt {
		t.noteTerragrunt(f, deployments)
	}
	return t.failure
}

func (t *terraform) readRoots(directories []string, variables []userfile.File) (deployments []*deployment) {
	roots := map[string]bool{}
	for _, dir := range directories {
		roots[userfile.Absolute(dir)] = true
	}
	byOwner := map[string][]variablesFile{}
	for position, f := range variables {
		if len(roots) == 0 && (!f.Found || aboutKafka.MatchString(f.Text)) {
			t.Gap(f.At(0), fact.OfCluster, "no .tf file uses these variables. Add their root: %s", t.CommandWith("DIRECTORY"))
		}
		if body := t.parseVariables(f); body != nil {
			t.prepareSyntax(body)
			owner := ownerOf(f, roots)
			byOwner[owner] = append(byOwner[owner], variablesFile{f, body.Attributes, position})
		}
	}
	for _, dir := range directories {
		d := t.newDeployment(dir, slices.Concat(byOwner[""], byOwner[userfile.Absolute(dir)]))
		d.top.readBlocks()
		if !t.IsRenderedRoot(dir) { // such a root was read only to learn which files it includes
			deployments = append(deployments, d)
		}
	}
	return deployments
}

func placeOf(r hcl.Range) fact.Origin { return fact.Origin{File: r.Filename, Line: r.Start.Line} }

func (t *terraform) fail(err error) { t.failure = cmp.Or(t.failure, err) }

// withinLimits checks a text before the parser sees it.
func (t *terraform) withinLimits(f userfile.File, lex func([]byte, string, hcl.Pos) (hclsyntax.Tokens, hcl.Diagnostics)) bool {
	if len(f.Text) > terraformBytesMax {
		t.fail(f.At(0).Errorf("a Terraform file may have at most %d MiB", terraformBytesMax>>20))
		return false
	}
	tokens, _ := lex([]byte(f.Text), f.Name, hcl.InitialPos)
	if len(tokens) > tokensMax {
		t.fail(f.At(0).Errorf("a Terraform file may have at most %d tokens", tokensMax))
		return false
	}
	depth := 0
	for _, token := range tokens {
		switch token.Type {
		case hclsyntax.TokenOBrace, hclsyntax.TokenOBrack, hclsyntax.TokenOParen, hclsyntax.TokenTemplateInterp, hclsyntax.TokenTemplateControl:
			depth++
		case hclsyntax.TokenCBrace, hclsyntax.TokenCBrack, hclsyntax.TokenCParen, hclsyntax.TokenTemplateSeqEnd:
			depth = max(depth-1, 0)
		}
		if depth > userfile.DepthMax {
			t.fail(userfile.TooDeep(placeOf(token.Range)))
			return false
		}
	}
	return true
}

// parseBody returns nil after an error.
func (t *terraform) parseBody(f userfile.File) *hclsyntax.Body {
	if filepath.Ext(f.Name) == ".json" {
		return t.parseJSON(f)
	}
	if t.failure != nil {
		return nil
	}
	body := userfile.Derive(t.Set, f, func() *hclsyntax.Body { return t.parseConfig(f) })
	if body == nil && t.failure == nil {
		return t.parseConfig(f) // for the error that an earlier import has met
	}
	if body != nil {
		t.sources[f.Name] = f.Text
	}
	return body
}

func (t *terraform) parseConfig(f userfile.File) *hclsyntax.Body {
	if !t.withinLimits(f, hclsyntax.LexConfig) {
		return nil
	}
	parsed, problems := hclsyntax.ParseConfig([]byte(f.Text+"\n"), f.Name, hcl.InitialPos)
	if problems.HasErrors() {
		at := f.At(0)
		if problems[0].Subject != nil {
			at = placeOf(*problems[0].Subject)
		}
		t.fail(at.Errorf("not valid Terraform: %s", problems[0].Summary)) // its detail may quote a secret
		return nil
	}
	return parsed.Body.(*hclsyntax.Body)
}

// parseVariables tolerates a file that the user has not named: such a file often has blanks to fill in.
func (t *terraform) parseVariables(f userfile.File) *hclsyntax.Body {
	valid := t.failure == nil
	body := t.parseBody(f)
	if note, failed := errors.AsType[fact.Note](t.failure); valid && failed && f.Found {
		t.failure = nil
		t.Gap(note.At, fact.OfCluster|fact.Overrides, "%s. Correct the file, or remove it.", note.Text)
	}
	return body
}

func (t *terraform) parse(f userfile.File) {
	dir := userfile.Absolute(filepath.Dir(f.Name))
	switch body := t.parseBody(f); {
	case body == nil:
	case !isOverride(f.Name):
		t.prepareSyntax(body)
		t.Files = append(t.Files, f.Name)
		t.directories[dir] = append(t.directories[dir], body.Blocks...)
	case slices.ContainsFunc(body.Blocks, func(b *hclsyntax.Block) bool { return b.Type != "terraform" && b.Type != "provider" }):
		t.overrides[dir] = append(t.overrides[dir], f)
	}
}

func sourceOf(call *hclsyntax.Block) string {
	if attribute := call.Body.Attributes["source"]; attribute != nil {
		value, _ := attribute.Expr.Value(nil)
		return keyText(value)
	}
	return ""
}

func isLocalSource(source string) bool {
	return strings.HasPrefix(source, "./") || strings.HasPrefix(source, "../")
}

// calledDirectories returns the modules that another one calls. They are read with its arguments, and not by themselves.
func (t *terraform) calledDirectories(directories []string) map[string]bool {
	called := map[string]bool{}
	for _, dir := range directories {
		for _, b := range t.directories[userfile.Absolute(dir)] {
			if b.Type == "module" && isLocalSource(sourceOf(b)) {
				called[userfile.Absolute(filepath.Join(dir, sourceOf(b)))] = true
			}
		}
	}
	return called
}

// loadModule reads the directory of a local module, unless the user has named its files. It reports whether there are any.
func (t *terraform) loadModule(dir string) bool {
	if _, loaded := t.directories[userfile.Absolute(dir)]; !loaded {
		t.directories[userfile.Absolute(dir)] = nil
		entries, _ := os.ReadDir(dir) // the caller names a module without files
		for _, entry := range entries {
			if path := filepath.Join(dir, entry.Name()); userfile.IsTerraformName(path) && userfile.IsRegular(path) {
				f, err := t.LoadFile(path)
				t.fail(err)
				t.parse(f)
			}
		}
	}
	return len(t.directories[userfile.Absolute(dir)]) > 0
}

var aboutKafka = regexp.MustCompile(`(?i)kafka|msk|topic`)

func (m *module) readBlocks() {
	d := m.deployment
	for _, f := range m.overrides[userfile.Absolute(m.dir)] {
		d.Pending.Gap(f.At(0), fact.OfCluster|fact.Overrides, "override files are not applied. Run: %s", d.planCommand())
	}
	for _, b := range m.blocks {
		d.files = lists.AppendNew(d.files, userfile.Absolute(b.TypeRange.Filename))
		switch {
		case b.Type == "module" && len(b.Labels) == 1:
			m.readCall(b)
		case b.Type == "resource" && len(b.Labels) == 2 && cloud.IsResourceOfInterest(b.Labels[0]):
			for _, i := range m.instancesOf(b, declaresKafka(b)) {
				d.Add(i.asResource(b.Labels[0]))
			}
		}
	}
}

// declaresKafka leaves out MSK's configurations, which matter only through a cluster.
func declaresKafka(b *hclsyntax.Block) bool {
	return b.Type == "resource" && len(b.Labels) == 2 && cloud.KafkaResource.MatchString(b.Labels[0]) && b.Labels[0] != "aws_msk_configuration"
}

func (i *instance) asResource(kind string) cloud.Resource {
	return cloud.Resource{Kind: kind, Address: i.address, At: i.at(), Get: i.get, Repeated: i.repeated}
}

// repeated returns the nested blocks of a name. A dynamic block is unresolved, because it stands for any number of blocks.
func (i *instance) repeated(name string) (blocks []*tree.Node) {
	for _, b := range i.block.Body.Blocks {
		if b.Type == "dynamic" && slices.Contains(b.Labels, name) {
			blocks = append(blocks, &tree.Node{At: placeOf(b.TypeRange).UnresolvedBy("this block is dynamic.")})
		} else if inner := i.nested(b, name); inner != nil {
			blocks = append(blocks, inner.get())
		}
	}
	return blocks
}

// otherService matches the sources of modules that are often named after the cluster which they serve.
var otherService = regexp.MustCompile(`[/-](security-group|vpc|iam|kms|s3-bucket|label|sns|sns-topic|pubsub|secrets-manager)([/.?]|$)`)

func (m *module) readCall(b *hclsyntax.Block) {
	source := sourceOf(b)
	dir := filepath.Join(m.dir, source)
	matters := aboutKafka.MatchString(source+b.Labels[0]) || b.Body.Attributes["kafka_version"] != nil || b.Body.Attributes["topics"] != nil
	switch {
	case isLocalSource(source) && m.loadModule(dir):
		for _, call := range m.instancesOf(b, matters || slices.ContainsFunc(m.directories[userfile.Absolute(dir)], declaresKafka)) {
			if child := call.child(); child != nil {
				child.readBlocks()
			}
		}
	case m.knownModule(source).Source != "":
		m.readKnownModule(b, m.knownModule(source))
	case matters && !otherService.MatchString(source):
		d := m.deployment
		d.HasKafka = true
		d.Pending.Gap(placeOf(b.TypeRange), fact.OfCluster, "the source of %s is not among the files. Run: %s", addressOf(b), d.planCommand())
	}
}

// knownModule returns the zero value unless a service reads the calls of a source.
func (t *terraform) knownModule(source string) (known cloud.Module) {
	for _, service := range t.services {
		known = cmp.Or(known, lists.First(service.Modules, func(m cloud.Module) bool {
			return strings.Contains(source, m.Source) && !strings.Contains(source, "//modules")
		}))
	}
	return known
}

func (m *module) readKnownModule(b *hclsyntax.Block, known cloud.Module) {
	for _, call := range m.instancesOf(b, true) {
		if on := call.argument(known.SwitchName); keyText(on.value) == "false" {
			m.noteSwitchedOff(on)
		} else {
			m.deployment.Add(call.asResource(known.Source))
		}
	}
}

// instancesOf is module.instances. A block of Kafka gets a gap if the number of its instances is zero or unknown.
func (m *module) instancesOf(b *hclsyntax.Block, ofKafka bool) []*instance {
	list := m.instances(b)
	if !ofKafka {
		return list
	}
	m.deployment.HasKafka = true
	if len(list) == 0 {
		whole := &instance{module: m, block: b}
		m.noteSwitchedOff(whole.argument("count"))
		m.noteSwitchedOff(whole.argument("for_each"))
	} else if list[0].guessed != "" {
		m.deployment.Pending.Gap(list[0].at(), fact.OfTopics, "the scenario has one %s: %s", addressOf(b), list[0].guessed)
	}
	return list
}

// vpcOutputs returns the subnets of terraform-aws-modules/vpc, which puts them into its azs in turn.
func (i *instance) vpcOutputs() cty.Value {
	if source := sourceOf(i.block); !strings.Contains(source, "terraform-aws-modules/vpc") && !strings.Contains(source, "terraform-aws-vpc") {
		return cty.DynamicVal
	}
	outputs := map[string]cty.Value{}
	azs := i.argument("azs").value
	for _, name := range strings.Fields("private_subnets public_subnets database_subnets intra_subnets elasticache_subnets") {
		blocks := i.argument(name).value
		if outputs[name] = cty.DynamicVal; !isCollection(blocks) {
			continue
		}
		var ids []cty.Value
		for n := range blocks.LengthInt() {
			id := fmt.Sprintf("%s.%s[%d]", i.address, name, n)
			ids = append(ids, cty.StringVal(id))
			if isCollection(azs) && azs.LengthInt() > 0 {
				i.module.deployment.ZoneOfSubnet[id] = keyText(azs.AsValueSlice()[n%azs.LengthInt()])
			}
		}
		outputs[name] = cty.TupleVal(ids)
	}
	return cty.ObjectVal(outputs)
}
