package userfile

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/fileio"
	"github.com/windtunnel/windtunnel/internal/properties"
)

// Disk has the files that imports have read. It forgets a file that cannot concern Kafka, so a large tree takes little memory.
// The zero value has read nothing. It serves one import at a time.
type Disk struct {
	// Skips may be nil. It selects the files and directories that the search of a directory leaves out.
	Skips func(path string) bool

	listings map[string]listing
	contents map[string]string
	derived  map[derivation]derivedValue
	// logs has the files that are logs, whose contents are forgotten.
	logs     map[string]File
	examined map[examination]bool
	// loaded counts the files that all imports have taken.
	loaded int
}

// Loaded counts the files that all imports have taken, which is a measure of their work.
func (d *Disk) Loaded() int { return d.loaded }

// listing is the files below a directory that may concern Kafka.
type listing struct {
	files, unreadable []string
	// commands are the places at which a build file or a workflow creates topics.
	commands []fact.Origin
	// environments has names such as prod, by absolute path.
	environments map[string]string
}

var (
	// Below a directory, files with these extensions are read.
	extensions = strings.Fields(".yaml .yml .json .tf .tfvars .tfstate .hcl .template .properties .config .conf .txt .out")
	// Files with these extensions are only searched for Kafka's settings, so that they can be named.
	searchedExtensions = strings.Fields(`.j2 .jinja .jinja2 .tpl .tmpl .tftpl .gotmpl .erb .env .ini .cfg .toml .sh .ps1 .jsonnet .libsonnet
		.cue .nix .pp .bicep`)
	skippedDirectories = strings.Fields("node_modules vendor target build dist venv site-packages testdata")
	deploymentName     = regexp.MustCompile(`helm|deploy|k8s|kube|docker|infra|nais|openshift|cicd|chart|terraform`)
	testName           = regexp.MustCompile(`(_test|Tests?|IT|[.-]test|[._]spec|Spec|\.d)\.\w+$|^test_`)
	// A file of data without any of these words neither describes Kafka, nor configures one of its clients, nor installs a chart.
	telltaleWords = strings.Fields(`kafka insync msk topic partition broker rack: acks bootstrap zookeeper confluent strimzi connector spring
		messaging configmap containers services terraform_version .ms .id retries idempot argoproj helmrelease helmchart releases:`)
)

// isSkipped reports whether a directory holds builds, dependencies, a tool's own state, unit tests or a report of simrun.
func isSkipped(dir string) bool {
	name := filepath.Base(dir)
	isHidden := name[0] == '.' && name != ".github" && !deploymentName.MatchString(name)
	isOfTests := filepath.Base(filepath.Dir(dir)) == "src" && strings.HasSuffix(strings.ToLower(name), "test")
	isReport := IsRegular(filepath.Join(dir, "report.html")) &&
		(IsRegular(filepath.Join(dir, "check.json")) || IsRegular(filepath.Join(dir, "result.json")))
	isPackage := strings.Contains(filepath.ToSlash(dir), "src/main/java/") || strings.Contains(filepath.ToSlash(dir), "src/main/kotlin/")
	return isHidden || isOfTests || isReport || slices.Contains(skippedDirectories, name) && !isPackage
}

// IsOnlySearched reports whether a kind of file has none of the formats of configuration.
func IsOnlySearched(path string) bool {
	name := filepath.Base(path)
	isOfProject := IsProgram(name) || IsManifest(path)
	return isOfProject || slices.Contains(searchedExtensions, strings.ToLower(filepath.Ext(name))) || name == "hosts" || name == "Dockerfile"
}

func (d *Disk) remember(path string, data []byte) {
	if d.contents == nil {
		d.contents = map[string]string{}
	}
	d.contents[path] = string(data)
}

func (d *Disk) list(root string) (listing, error) {
	if known, isKnown := d.listings[root]; isKnown {
		return known, nil
	}
	found := listing{environments: map[string]string{}}
	entries, size := 0, 0
	err := filepath.WalkDir(root+string(filepath.Separator), func(path string, entry fs.DirEntry, err error) error {
		entries++
		isExcluded := entries > 1 && d.Skips != nil && d.Skips(path)
		switch {
		case err != nil && entries <= 2: // the root is visited twice if it cannot be listed
			return err
		case err != nil:
			found.unreadable = append(found.unreadable, path)
			return nil
		case entries > entriesMax:
			return fmt.Errorf("%s has more than %d files; name the directories that describe Kafka and its clients", root, entriesMax)
		case len(found.files) > filesMax || size > totalBytesMax:
			return fmt.Errorf("%s has more than %d files or %d MiB that may concern Kafka; name the directories that describe it",
				root, filesMax, totalBytesMax>>20)
		case entry.IsDir() && entries > 1 && (isExcluded || isSkipped(path)):
			return fs.SkipDir
		case isExcluded || strings.HasPrefix(entry.Name(), ".windtunnel."):
			return nil
		case !entry.IsDir() && isBuildFile(strings.TrimPrefix(path, root+string(filepath.Separator))):
			found.commands = append(found.commands, topicCommandIn(path)...)
			return nil
		}
		relative, _ := filepath.Rel(root, path) // the path is below the root
		if environment := environmentIn(relative); environment != "" {
			found.environments[Absolute(path)] = environment
		}
		switch data, matters, err := examine(path, entry); {
		case matters && isOfTests(relative, data):
		case err != nil || matters && len(data) > FileBytesMax:
			found.unreadable = append(found.unreadable, path)
		case matters:
			found.files = append(found.files, path)
			size += len(data)
			d.remember(path, data)
		}
		return nil
	})
	if d.listings == nil {
		d.listings = map[string]listing{}
	}
	if err == nil {
		d.listings[root] = found
	}
	return found, err
}

func isBuildFile(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	return name == "makefile" || name == "justfile" || filepath.Ext(name) == ".mk" || strings.Contains(filepath.ToSlash(path), ".github/")
}

// topicCommandIn returns the first line of a build file that creates topics, if there is one.
func topicCommandIn(path string) []fact.Origin {
	if !IsRegular(path) || filepath.Ext(path) == ".md" {
		return nil
	}
	data, _ := fileio.ReadStart(path, searchedBytesMax) // a file that cannot be read runs no command either
	if span := topicCommand.FindIndex(data); span != nil {
		return []fact.Origin{{File: path, Line: 1 + bytes.Count(data[:span[0]], []byte("\n"))}}
	}
	return nil
}

// searchedBytesMax is far above the size of a program or a template that people write.
const searchedBytesMax = 1 << 20

// examine reads a file of a directory, unless its name shows that it cannot matter.
func examine(path string, entry fs.DirEntry) (data []byte, matters bool, err error) {
	isRead := IsKustomization(path) || slices.Contains(extensions, strings.ToLower(filepath.Ext(path)))
	isSearched := IsOnlySearched(path) && !testName.MatchString(entry.Name()) && !strings.Contains(entry.Name(), ".md.")
	if !isRead && !isSearched || !entry.Type().IsRegular() && (entry.Type()&os.ModeSymlink == 0 || !IsRegular(path)) {
		return nil, false, nil
	}
	if data, err = fileio.ReadStart(path, FileBytesMax+1); err != nil {
		return nil, false, err
	}
	if isRead {
		return data, MayMatter(path, data) && !isSavedReport(path, data), nil
	}
	if IsProgram(path) && mayMakeClient(File{Name: path, Text: properties.Decode(data)}) || IsManifest(path) && MentionsKafka(string(data)) {
		return data, true, nil
	}
	if len(data) > searchedBytesMax {
		return nil, false, nil
	}
	_, reach := FindSettings(File{Name: path, Text: string(data)})
	return data, reach != 0, nil
}

// ownOutput matches the verdict of a check, also in colour, and the first line of a patch or an imported scenario.
var ownOutput = regexp.MustCompile(`(?m)^\S*(PASS|FAIL|INCONCLUSIVE)\S*  .*\b(drills?|risks?|clusters?)\b|\A# Written by simrun\b`)

// isSavedReport reports whether a text is the output of simrun. It quotes settings, and sets none.
func isSavedReport(path string, data []byte) bool {
	return hasExtension(path, []string{".out", ".txt"}) && ownOutput.MatchString(properties.Decode(data))
}

// MayMatter keeps every file whose values another file may use.
func MayMatter(path string, data []byte) bool {
	f := File{Name: path}
	isOfTool := IsTerraform(f) || IsTerraformVariables(f) || IsKustomization(path) || hasValuesName(path) ||
		IsYAMLName(path) && environmentIn(filepath.Join(filepath.Base(filepath.Dir(path)), filepath.Base(path))) != "" && IsChart(ChartOf(path))
	isOfProperties := slices.Contains([]string{".properties", ".conf", ".config"}, filepath.Ext(path))
	isWide := bytes.IndexByte(data[:min(len(data), 4)], 0) >= 0 // UTF-16 hides its words
	if isOfTool || IsSpringName(path) || isOfProperties || MentionsKafka(filepath.Base(path)) || isWide {
		return true
	}
	lower := bytes.ToLower(data)
	if len(data) > searchedBytesMax { // data of this size has any common word
		return bytes.Contains(lower, []byte("kafka")) || bytes.Contains(lower, []byte("topic")) || bytes.Contains(lower, []byte("aws_msk"))
	}
	usesChartValues := bytes.Contains(data, []byte(".Values"))
	return usesChartValues || slices.ContainsFunc(telltaleWords, func(word string) bool { return bytes.Contains(lower, []byte(word)) })
}
