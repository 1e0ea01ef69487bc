package clusterfile

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

// formatNumber is an index in the formats, or -1.
type formatNumber int

func (r *reading) readFile(f userfile.File) (recognised bool, err error) {
	if r.helm.IsTemplateOfChart(f) { // whatever the file then becomes
		return r.readKubernetes(f)
	}
	number := userfile.Derive(r.Set, f, func() formatNumber {
		if strings.Contains(f.Text, "\x00") || userfile.IsOnlySearched(f) || userfile.IsProgram(f.Name) || userfile.IsAnsible(f) {
			return -1
		}
		return formatNumber(slices.IndexFunc(r.formats, func(format userfile.Format) bool { return format.Matches == nil || format.Matches(f) }))
	})
	if number < 0 {
		return false, nil
	}
	return r.formats[number].Read(f)
}

// IsScenario reports whether a file is meant to be a scenario, and not one that Read would use.
func IsScenario(name string, data []byte) bool {
	text := userfile.Decode(data)
	return userfile.IsScenario(text) && !userfile.IsKubernetes(text) && Recognise(name, data) == ""
}

// Recognise names the format of a file that Read would use, such as "a Strimzi manifest". It returns "" for any other.
func Recognise(name string, data []byte) string {
	f := userfile.File{Name: name, Text: userfile.Decode(data)}
	switch log := userfile.LogIn(name, data); {
	case userfile.IsProgram(name):
		return "source code"
	case log != nil && (log.HasConfiguration() || log.HasRecords):
		return "a log, or the output of kafka-configs"
	case userfile.IsKubernetes(f.Text) && userfile.StrimziKind.MatchString(f.Text):
		return "a Strimzi manifest"
	case userfile.IsScenario(f.Text) && !userfile.IsKubernetes(f.Text):
		return ""
	case userfile.IsCompose(f):
		return "a Compose file"
	case userfile.IsTerraform(f) || userfile.IsTerraformVariables(f):
		return "a Terraform file"
	}
	for _, format := range newReading(nil, userfile.Options{}).formats {
		if format.Matches != nil && format.Matches(f) {
			return format.Name
		}
		if format.Matches == nil {
			if recognised, _ := format.Read(f); recognised {
				return format.Name
			}
		}
	}
	return ""
}
