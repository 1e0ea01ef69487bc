package clusterfile

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Files of which nothing can be read may be about Kafka all the same. This file finds the place that tells the most.

// nameAbsentCluster makes a gap of a note that a reader has left, such as that of a Kafka that is switched off.
func (r *reading) nameAbsentCluster() (isFound bool) {
	if r.Options.Cluster != "" || !r.Options.SkipsBrokenFiles {
		return false
	}
	for _, n := range r.List {
		if r.Loaded[userfile.Absolute(n.At.File)].Found {
			r.Gap(n.At, fact.OfCluster, "%s No other file declares a cluster.", n.Text)
			return true
		}
	}
	return false
}

// sign is a way in which a file can be about Kafka.
type sign struct {
	// find returns a line, or 0.
	find  func(userfile.File) int
	reach fact.Reach
	text  string
}

// signs has the most telling sign first.
var signs = []sign{
	{findRemoteChart, fact.OfCluster, "this depends on a chart for Kafka that is not among the files. " +
		"Render your release with helm template, and check the output."},
	{findDeployment, fact.OfCluster, "this seems to deploy Kafka, in a form that is not read. " +
		"Add the manifests or the server.properties that it results in, or use --brokers."},
	{findOperator, fact.OfCluster, "this installs an operator for Kafka, but no file declares a cluster. " +
		"Add the files with the cluster's resources, or use --brokers."},
	{func(f userfile.File) int { return int(connectionIn(f)) }, 0, "this connects a program to Kafka, but no file has a client that " +
		"can be read. Add the program's log, or test the program itself with simrun exec."},
	{findMention, fact.OfCluster, "this names Kafka, but no file has a cluster, a topic or a client that can be read. " +
		"Add the files that deploy them, or use --brokers."},
}

// load returns the files of the request that the user has not named, with those of documentation and samples last.
func (e *explorer) load() []userfile.File {
	set := userfile.NewSet(e.paths, e.options)
	files, _ := set.LoadAll(e.paths) // the first reading has reported the error
	var own, aside []userfile.File
	for _, f := range lists.Filter(files, func(f userfile.File) bool { return f.Found }) {
		if set.IsInDocs(f.Name) || set.SampleDirectoryOf(f.Name) != "" {
			aside = append(aside, f)
		} else {
			own = append(own, f)
		}
	}
	return append(own, aside...)
}

// nameSign is the last resort. It reports whether any file is about Kafka.
func (e *explorer) nameSign() (isFound bool) {
	files := e.load()
	for _, s := range signs {
		for _, f := range files {
			if line := s.find(f); line > 0 {
				e.Unread.Gap(f.At(line), s.reach, "%s", s.text)
				return true
			}
		}
	}
	return false
}

var (
	// remoteChart matches a dependency that is named after Kafka.
	remoteChart = regexp.MustCompile(`^[ -]+name: *"?[\w-]*kafka`)
	// deploysKafka matches a release, a module, a chart, an image or a role whose name is that of Kafka or of its brokers.
	deploysKafka = regexp.MustCompile(`(?i)^\s*(resource +"(helm_release|kubernetes_stateful_?set\w*|docker_container|\w+_instance)"|` +
		`module) +"` + brokersName + `"|^[\s-]*(chart|image|role|releaseName) *[:=] *["']?(\S*/)?` + brokersName + `(["':@]|\s*$)`)
	operatorName = regexp.MustCompile(`strimzi-(kafka|cluster)-operator|strimzi/operator\b|strimzi\.io/install|` +
		`kafkas\.kafka\.strimzi\.io|confluent-for-kubernetes|confluent-operator|\bk(afka-)?operator\b`)
	clusterDeclaration = regexp.MustCompile(`(?m)^kind: *Kafka *$|^resource "aws_msk_cluster"`)
	kafkaName          = regexp.MustCompile(`(?i)kafka|strimzi`)
	// describes matches the lines that tell about something, or watch it, and do not deploy it.
	describes = regexp.MustCompile(`(?i)^[\s"-]*(description|summary|message|title|home|icon|expr|help)"?\s*[:=]|dashboard|grafana`)
)

const brokersName = `([\w-]+[-_])?(kafka|msk)([-_](cluster|brokers?|servers?))?`

// firstLine passes over comments and descriptions. It returns 0 if no other line matches.
func firstLine(f userfile.File, pattern *regexp.Regexp) int {
	if !userfile.MentionsKafka(f.Text) && !strings.Contains(f.Text, "strimzi") && !strings.Contains(f.Text, "operator") &&
		!strings.Contains(f.Text, "confluent") {
		return 0
	}
	return 1 + slices.IndexFunc(strings.Split(f.Text, "\n"), func(line string) bool {
		line, _, _ = strings.Cut(line, " #")
		return len(line) < userfile.SettingLineMax && pattern.MatchString(line) && !userfile.CommentLine.MatchString(line) &&
			!describes.MatchString(line)
	})
}

func findRemoteChart(f userfile.File) int {
	if filepath.Base(f.Name) != "Chart.yaml" {
		return 0
	}
	return firstLine(f, remoteChart)
}

func findDeployment(f userfile.File) int {
	line := firstLine(f, deploysKafka)
	if line == 0 || userfile.IsProgram(f.Name) || watchesKafka.MatchString(strings.Split(f.Text, "\n")[line-1]) {
		return 0
	}
	return line
}

func findOperator(f userfile.File) int {
	if userfile.Monitoring.MatchString(f.Text) && !strings.Contains(f.Text, "CustomResourceDefinition") {
		return 0
	}
	return firstLine(f, operatorName)
}

func findMention(f userfile.File) int {
	deploys := userfile.IsTerraform(f) || userfile.IsTerraformVariables(f) || userfile.IsKubernetes(f.Text) || userfile.IsCompose(f) ||
		userfile.IsHelmValues(f) || userfile.IsAnsible(f) || userfile.IsKustomization(f.Name) || strings.Contains(f.Text, "AWS::")
	if !deploys || userfile.IsProgram(f.Name) || userfile.Monitoring.MatchString(f.Text) {
		return 0
	}
	return firstLine(f, kafkaName)
}

// findDeclarations marks the unread files that declare a cluster. Any template of a chart stands for the chart's other templates.
func (e *explorer) findDeclarations() {
	unitOf := func(file string) string {
		if strings.Contains(filepath.ToSlash(file), "templates/") {
			return userfile.ChartOf(file)
		}
		return file
	}
	declares := map[string]bool{}
	for _, f := range e.load() {
		if userfile.MentionsKafka(f.Text) && clusterDeclaration.MatchString(f.Text) {
			declares[unitOf(f.Name)] = true
		}
	}
	e.DeclaresCluster = map[string]bool{}
	for _, gap := range e.Unread.List {
		e.DeclaresCluster[gap.At.File] = declares[unitOf(gap.At.File)]
	}
}
