package clusterfile

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/application"
	"github.com/windtunnel/windtunnel/importer/internal/deployment/container"
	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform/kafkalog"
	"github.com/windtunnel/windtunnel/importer/internal/platform/source"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloudformation"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/helm"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kustomize"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/terraform"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

// Read reads files and directories. Where two files disagree, a tool's output wins over a declaration, and otherwise the later file.
func Read(paths []string, options userfile.Options) (*inventory.Description, error) {
	options.Disk = cmp.Or(options.Disk, &userfile.Disk{})
	var broken []fact.Note
	for {
		r := newReading(paths, options)
		d, err := r.readWithout(broken)
		problem, hasPlace := errors.AsType[fact.Note](err)
		f := r.Loaded[userfile.Absolute(problem.At.File)]
		isNew := !slices.ContainsFunc(broken, func(n fact.Note) bool { return n.At.File == f.Name })
		if !hasPlace || !f.Found || !isNew || len(broken) == brokenMax || r.Values > userfile.ValuesMax {
			return d, err
		}
		if couldAffectKafka(r.Set, f) && !options.SkipsBrokenFiles {
			return nil, err
		}
		problem.At.File = f.Name
		broken = append(broken, problem)
	}
}

// brokenMax bounds the broken files that an import passes over, each of which makes it begin again.
const brokenMax = 50

// couldAffectKafka also holds for a file that shares its values with a neighbour about Kafka, as the files of a Terraform module do.
func couldAffectKafka(r *userfile.Set, f userfile.File) bool {
	if userfile.MentionsKafka(f.Text) || filepath.Ext(f.Name) == ".properties" {
		return true
	}
	for _, other := range r.Loaded {
		sharesValues := userfile.IsTerraform(f) && userfile.IsTerraform(other) || userfile.IsSpringName(f.Name) &&
			userfile.IsSpringName(other.Name)
		if sharesValues && filepath.Dir(other.Name) == filepath.Dir(f.Name) && userfile.MentionsKafka(other.Text) {
			return true
		}
	}
	return false
}

// readWithout takes the files of some errors to be empty.
func (r *reading) readWithout(broken []fact.Note) (*inventory.Description, error) {
	files, err := r.LoadAll(r.Request.Paths)
	if err != nil {
		return nil, err
	}
	for _, problem := range broken {
		path := userfile.Absolute(problem.At.File)
		if couldAffectKafka(r.Set, r.Loaded[path]) {
			r.Gap(problem.At, fact.OfCluster|fact.OfApplications, "%s. The file is left out until you correct it.", problem.Text)
		}
		r.Loaded[path] = userfile.File{Name: problem.At.File, Found: true}
		files = slices.DeleteFunc(files, func(f userfile.File) bool { return f.Name == problem.At.File })
	}
	if err := r.read(files); err != nil {
		return nil, cmp.Or(r.Failed, err)
	}
	d, err := r.Describe()
	if empty, isEmpty := errors.AsType[inventory.EmptyError](err); isEmpty && len(empty.Gaps) == 0 && r.nameAbsentCluster() {
		return r.Describe()
	}
	if err == nil {
		r.nameConnected(d, files)
	}
	return d, err
}

// reading joins the syntaxes and the platforms for one import.
type reading struct {
	container.Reader
	inventory    *inventory.Reader
	helm         *helm.Reader
	applications *application.Reader
	programs     *source.Reader
	operators    []*kube.Operator
	services     []*cloud.Service
	// formats are in the order in which they are tried. Terraform's own files are read before these.
	formats []userfile.Format
}

func newReading(paths []string, options userfile.Options) *reading {
	into := inventory.NewReader(userfile.NewSet(paths, options))
	r := &reading{Reader: container.NewReader(into), inventory: into}
	var charts []*helm.Chart
	r.programs = source.NewReader(into)
	frameworks := []*application.Framework{r.programs.Framework()} // the other frameworks need to know what the code does
	var formats []userfile.Format
	for _, newPlatform := range platforms {
		p := newPlatform(into)
		r.operators = appendIfSet(r.operators, p.Operator)
		r.services = appendIfSet(r.services, p.Cloud)
		charts = appendIfSet(charts, p.Chart)
		frameworks = appendIfSet(frameworks, p.Framework)
		formats = append(formats, p.Formats...)
	}
	r.helm = helm.NewReader(r.Set, charts)
	r.services = append(r.services, r.helm.Service())
	r.applications = application.NewReader(into, frameworks)
	readPlan := func(f userfile.File) (bool, error) { return terraform.ReadPlan(r.Set, r.services, f) }
	readTemplate := func(f userfile.File) (bool, error) { return cloudformation.Read(r.Set, r.services, f) }
	r.formats = slices.Concat([]userfile.Format{
		{Name: "a Terraform plan or state", Matches: userfile.IsTerraformPlan, Read: readPlan},
		{Name: "a CloudFormation template", Matches: userfile.IsCloudFormation, Read: readTemplate},
		{Name: "a Kubernetes manifest", Matches: func(f userfile.File) bool { return userfile.IsKubernetes(f.Text) }, Read: r.readKubernetes},
	}, r.applications.Formats(), formats)
	return r
}

func appendIfSet[T any](list []*T, item *T) []*T {
	if item == nil {
		return list
	}
	return append(list, item)
}

// read begins with the formats that include other files, or decide how those are read.
func (r *reading) read(files []userfile.File) error {
	files, err := kustomize.Read(r.Set, r.helm, r.readLogs(files))
	if err != nil {
		return err
	}
	var ofTerraform, ofCompose, others []userfile.File
	for _, f := range files {
		switch role := userfile.Derive(r.Set, f, func() role { return roleOf(f) }); {
		case r.IsReplaced(f) || r.helm.IsPartOfCopy(f) || f.Found && helm.IsNotes(f):
		case r.helm.IsTemplateOfChart(f):
			others = append(others, f)
		case role == forCompose:
			ofCompose = append(ofCompose, f)
		case role == forFormats && r.helm.IsValuesOfChart(f):
			r.helm.AddValueFile(f)
		case role == forFormats || r.SourceOf[f.Name] != "":
			others = append(others, f)
		case role == forTerraform:
			ofTerraform = append(ofTerraform, f)
		default:
			r.helm.AddValueFile(f)
		}
	}
	if err := cmp.Or(terraform.Read(r.Set, r.services, ofTerraform), r.ReadCompose(ofCompose)); err != nil {
		return err
	}
	for _, f := range others {
		if r.Included[userfile.Absolute(f.Name)] {
			continue
		}
		if err := r.readOrName(f); err != nil {
			return err
		}
	}
	for _, f := range slices.Concat(ofTerraform, others) {
		if userfile.IsTerraform(f) || strings.Contains(f.Text, "AWS::") {
			r.NameSkippedParts(f)
		}
	}
	r.ReadLoneBrokers(r.helm, others)
	r.helm.ReadReleases()
	if err := r.readResources(); err != nil {
		return err
	}
	r.programs.Find(others)
	r.applications.ReadSpringApplications()
	r.programs.AddOtherClients()
	r.NoteTools()
	return nil
}

// readLogs returns the other files, and the output of other tools that shares a file with that of kafka-configs.
func (r *reading) readLogs(files []userfile.File) (others []userfile.File) {
	for _, f := range files {
		if f.Log != nil {
			kafkalog.Read(r.inventory, f)
		}
		if f.Log != nil && f.Text == "" {
			r.Files = append(r.Files, f.Name)
		} else {
			others = append(others, f)
		}
	}
	return others
}

// role says which reader gets a file.
type role uint8

const (
	forFormats role = iota
	forTerraform
	forCompose
	forHelm
)

func roleOf(f userfile.File) role {
	switch {
	case userfile.IsTerraform(f) || userfile.IsTerraformVariables(f):
		return forTerraform
	case userfile.IsCompose(f):
		return forCompose
	case userfile.IsHelmValues(f) || helm.IsHelmfile(f):
		return forHelm
	}
	return forFormats
}

// unreadable is set once no format has recognised a file. None would in the import of another cluster.
type unreadable struct{ isKnown bool }

func (r *reading) readOrName(f userfile.File) error {
	known := userfile.Derive(r.Set, f, func() *unreadable { return &unreadable{} })
	if !known.isKnown {
		notes := len(r.List)
		recognised, err := r.readFile(f)
		if err != nil {
			return err
		}
		if recognised {
			r.Files = append(r.Files, f.Name)
			return nil
		}
		known.isKnown = len(r.List) == notes && !userfile.IsTemplate(f) // what a template says depends on the chosen values
	}
	r.NameUnread(f)
	return nil
}
