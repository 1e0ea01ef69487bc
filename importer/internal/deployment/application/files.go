package application

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/appconfig"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// springFile is one file of an application. Quarkus and Micronaut name their files as Spring Boot does.
type springFile struct {
	userfile.File
	documents []appconfig.Document
}

var frameworkKey = regexp.MustCompile(`^(%[^.]+\.)?(spring\.kafka|spring\.cloud\.stream|mp\.messaging)\.`)

func isSpringProperties(f userfile.File) bool {
	if !userfile.MayBeProperties(f) {
		return false
	}
	list, err := fact.ParseProperties(f.Text, f.After(0))
	isOfFramework := func(p fact.Property) bool { return frameworkKey.MatchString(p.Name) }
	return err == nil && (userfile.IsSpringName(f.OwnName()) || slices.ContainsFunc(list, isOfFramework))
}

func (r *Reader) addSpringFile(f userfile.File, isYAML bool) error {
	documents, err := appconfig.Parse(r.Set, f, isYAML)
	r.springs = append(r.springs, springFile{f, documents})
	return err
}

var (
	resourcesPath = filepath.FromSlash("/src/main/resources")
	configPath    = filepath.FromSlash("/config")
)

// projectOf returns the directory of a file's application, and whether the file is packaged with the application.
func projectOf(path string) (dir string, isPackaged bool) {
	dir = strings.TrimSuffix(filepath.Dir(userfile.Absolute(path)), configPath)
	return strings.CutSuffix(strings.TrimSuffix(dir, filepath.FromSlash("/META-INF")), resourcesPath)
}

// strength orders the files of one profile: config/ wins over its parent, and .properties over .yml over .yaml.
func (f springFile) strength() int {
	strength := slices.Index([]string{".yaml", ".yml", ".properties"}, filepath.Ext(f.OwnName()))
	if strings.HasSuffix(filepath.Dir(userfile.Absolute(f.Name)), configPath) {
		strength += 10
	}
	if strings.HasPrefix(filepath.Base(f.OwnName()), "application") {
		strength += 100
	}
	return strength
}

// ReadSpringApplications takes the application* files of one project for one application.
func (r *Reader) ReadSpringApplications() {
	var groups, others [][]springFile
	index := map[string]int{}
	repeats := map[string]int{}
	for _, f := range r.springs {
		if !userfile.IsSpringName(f.OwnName()) {
			others = append(others, []springFile{f})
			continue
		}
		key, _ := projectOf(f.Name)
		if f.Key != "" { // a manifest may have the ConfigMaps of several applications
			if f.Profile() == "" {
				repeats[f.Name]++
			}
			key = f.Name + ":" + strconv.Itoa(max(repeats[f.Name], 1))
		}
		if _, known := index[key]; !known {
			index[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], f)
	}
	var applications []*Application
	for _, files := range append(groups, others...) {
		applications = append(applications, r.newApplication(files))
	}
	declared := map[string]bool{}
	for _, t := range r.Declared {
		declared[t.Name] = true
	}
	applications = slices.DeleteFunc(applications, func(a *Application) bool { return a.isImported(a.Sources[0]) })
	r.matchDeployments(applications)
	r.applications, r.projects = applications, newProjectIndex(applications)
	for _, a := range applications {
		a.DeclaredTopics = declared
		a.addClients()
	}
	r.nameOtherVariables()
}

// OwnerOf returns the application whose project has a file of source code. A module without settings of its own belongs to the
// only application, or to the only one with settings of Kafka. Otherwise the result is nil.
func (r *Reader) OwnerOf(path string) *Application {
	if owner := r.projects.find(path); owner != nil {
		return owner
	}
	var only *Application
	for _, a := range r.applications {
		if len(r.applications) > 1 && a.Settings.Get("spring.kafka") == nil {
			continue
		}
		if only != nil {
			return nil
		}
		only = a
	}
	return only
}

// projectIndex finds the application of a file. Each application asks about each file with a client, so it keeps its results.
type projectIndex struct{ byDirectory, byFile map[string]*Application }

func newProjectIndex(applications []*Application) projectIndex {
	x := projectIndex{byDirectory: map[string]*Application{}, byFile: map[string]*Application{}}
	for _, a := range slices.Backward(applications) { // the first of a directory wins
		if dir, _ := projectOf(a.Sources[0].Name); a.Sources[0].Key == "" {
			x.byDirectory[dir] = a
		}
	}
	return x
}

// find returns the application of the innermost project that has a file, or nil.
func (x projectIndex) find(path string) *Application {
	owner, isKnown := x.byFile[path]
	if isKnown || len(x.byDirectory) == 0 {
		return owner
	}
	for dir := userfile.Absolute(path); owner == nil && dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
		owner = x.byDirectory[dir]
	}
	x.byFile[path] = owner
	return owner
}

func (a *Application) isImported(f springFile) bool {
	return f.Key == "" && a.Included[userfile.Absolute(f.Name)]
}

// addDocuments puts each document before the files that it imports, which win over it.
func (a *Application) addDocuments(f springFile, parent appconfig.Document) {
	a.visited[userfile.Absolute(f.Name)] = true
	for _, d := range f.documents {
		d.Profile = parent.Profile
		d.IsExternal = parent.IsExternal
		d.IsOfImport = parent.IsOfImport
		d.Conditions = slices.Concat(parent.Conditions, d.Conditions)
		position := len(a.documents)
		a.documents = append(a.documents, d)
		imports := cmp.Or(d.Settings.List("spring.config.import"), d.Settings.List("quarkus.config.locations"))
		for _, location := range fact.SplitNames(imports.Value) {
			location = cmp.Or(a.Text(fact.Prop(imports.Name, location, imports.At)).Value, location)
			if !a.importLocation(f, location, d) {
				a.documents[position].Missing = append(a.documents[position].Missing, imports.At)
			}
		}
	}
	delete(a.visited, userfile.Absolute(f.Name))
}

var importedFile = regexp.MustCompile(`^(optional:)?(classpath:/?|file:)?([^:\[]+)(?:\[(\.\w+)\])?$`)

// importsMax bounds the files that one application imports.
const importsMax = 200

// importLocation reports whether the location is dealt with. A deployment may add any optional file but a packaged one.
func (a *Application) importLocation(from springFile, location string, parent appconfig.Document) bool {
	parts := importedFile.FindStringSubmatch(location)
	if parts == nil || from.Key != "" || filepath.IsAbs(parts[3]) || a.imports > importsMax {
		return false
	}
	scheme, name, hint := parts[2], parts[3], parts[4]
	dir := filepath.Dir(from.Name)
	if scheme != "" {
		root, _ := projectOf(a.Sources[0].Name)
		if _, err := os.Stat(root + resourcesPath); err == nil && scheme != "file:" {
			root += resourcesPath
		}
		relative, _ := filepath.Rel(userfile.Absolute(dir), root) // both are absolute
		dir = filepath.Join(dir, relative)
	}
	path := filepath.Join(dir, name)
	if strings.HasPrefix(scheme, "classpath") && !userfile.IsRegular(path) {
		path = cmp.Or(a.inOtherModule(name), path)
	}
	if !userfile.IsRegular(path) {
		// What .env would set appears as a placeholder, which has its own origin.
		return parts[1] != "" && (strings.HasPrefix(scheme, "classpath") || filepath.Base(name) == ".env")
	}
	isYAML := userfile.IsYAMLName(path + hint)
	a.importFile(path, isYAML, parent)
	parent.IsOfImport = true
	siblings, _ := os.ReadDir(filepath.Dir(path)) // without a listing there are no files of profiles
	for _, sibling := range siblings {
		profile, found := strings.CutPrefix(userfile.BaseName(sibling.Name()), userfile.BaseName(path)+"-")
		if found && filepath.Ext(sibling.Name()) == filepath.Ext(path) {
			a.importFile(filepath.Join(filepath.Dir(path), sibling.Name()), isYAML, parent.ForProfile(profile))
		}
	}
	return true
}

// inOtherModule returns the file at a place of the class path, if exactly one module has such a file.
func (a *Application) inOtherModule(name string) string {
	var found []string
	for path, f := range a.Loaded {
		if strings.HasSuffix(path, filepath.Join(resourcesPath, name)) {
			found = append(found, f.Name)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

func (a *Application) importFile(path string, isYAML bool, parent appconfig.Document) {
	if a.visited[userfile.Absolute(path)] {
		return
	}
	a.imports++
	f, ok := a.LoadBeside(".", path)
	if !ok {
		return
	}
	var documents []appconfig.Document
	documents, a.Failed = appconfig.Parse(a.Set, f, isYAML)
	a.Drop(func(n fact.Note) bool { return n.At.File == path })
	a.Files = lists.AppendNew(a.Files, path)
	a.addDocuments(springFile{f, documents}, parent)
}
