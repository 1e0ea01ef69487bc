package helm_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

const unknownCondition = "{{ if eq .Values.a 1 }}\n"

func kafkaTemplate(before, kafka, after string) string {
	return "-- a/values.yaml --\nlist: [1]\n-- a/templates/k.yaml --\n" + before + "kind: Kafka\nspec:\n  kafka:\n" + kafka + after
}

// Goal: a template that needs Helm keeps the literals that no value can change.
func TestCertainLiterals(t *testing.T) {
	const one, end = "    replicas: 1\n", "{{ end }}\n"
	for name, c := range map[string]struct {
		files     string
		isCertain bool
	}{
		"the whole resource is optional": {kafkaTemplate(unknownCondition, one, end), true},
		"the branches agree":             {kafkaTemplate(unknownCondition, one, "{{ else }}\nkind: Kafka\nspec:\n"+one+end), true},
		"the branches differ":            {kafkaTemplate(unknownCondition, one, "{{ else }}\n    replicas: 3\n"+end), false},
		"the line is optional":           {kafkaTemplate("", unknownCondition+one, end), false},
		"a later branch is optional":     {kafkaTemplate("", "{{ if .Values.no }}\n{{ else if eq .Values.a 1 }}\n"+one, end), false},
		"the next line is optional":      {kafkaTemplate("", one, unknownCondition+"    version: 4.0.0\n"+end), true},
		"an earlier line is optional":    {kafkaTemplate("", unknownCondition+"    version: 4.0.0\n"+end, one), true},
		"a known condition":              {kafkaTemplate(unknownCondition, "{{ if .Values.list }}\n"+one+end, end), true},
		"after a branch that is taken": {kafkaTemplate(unknownCondition, "{{ if .Values.list }}\n"+one+"{{ else if .Values.no }}\n{{ else }}\n"+
			"    replicas: 1\n"+end, end), true},
		"a loop":                      {kafkaTemplate("{{ range .Values.list }}\n", one, end), false},
		"a deeper block":              {kafkaTemplate("", one, "    resources:\n{{ include \"a\" . | indent 6 }}\n"), true},
		"a block beside it":           {kafkaTemplate("", one, "    version: 4.0.0\n\n# a\n{{ include \"a\" . | indent 4 }}\n"), false},
		"a block of any depth":        {kafkaTemplate("", one, "{{ include \"a\" . }}\n"), false},
		"a block in the next mapping": {kafkaTemplate("", one, "  other:\n{{ include \"a\" . | indent 4 }}\n"), true},
	} {
		d, err := filetest.Read(t, c.files)
		if err != nil {
			t.Fatal(name, err)
		}
		if gaps := d.Notes.Gaps(); len(gaps) != 1 || strings.Contains(gaps[0].Literals, d.Cluster.BrokersAt.String()+"\n") != c.isCertain {
			t.Errorf("%s: %+v", name, gaps)
		}
	}
}

// Goal: a helmfile that only gives values to a chart of the tree overrides no template.
func TestWhatAHelmfileOverrides(t *testing.T) {
	chart := strings.ReplaceAll(kafkaTemplate("", "    replicas: 1\n", ""), "-- a/", "-- kafka/")
	for release, onlyValues := range map[string]bool{
		"chart: ./kafka": true, "chart: other/kafka": false, "chart: ./kafka, jsonPatches: []": false,
	} {
		d, err := filetest.Read(t, chart+"-- helmfile.yaml --\nreleases: [{ "+release+" }]\n")
		if err != nil {
			t.Fatal(err)
		}
		within := d.Notes.Gaps()[0].Within
		if strings.Contains(within, userfile.Absolute("kafka/values.yaml")) != onlyValues || (within == "") == onlyValues {
			t.Errorf("%s: %q", release, within)
		}
	}
}

// Goal: the values of a topic are not certain if an unknown condition decides whether the topic exists.
func TestOptionalTopic(t *testing.T) {
	const topic = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: { name: orders }\nspec:\n  replicas: 1\n"
	for template, isCertain := range map[string]bool{
		unknownCondition + topic + "{{ end }}\n":                  false,
		topic + unknownCondition + "  partitions: 2\n{{ end }}\n": true,
	} {
		d, err := filetest.Read(t, "-- a/Chart.yaml --\n-- a/values.yaml --\nb: 1\n-- a/templates/topic.yaml --\n"+template)
		if err != nil {
			t.Fatal(err)
		}
		if gaps := d.Notes.Gaps(); len(gaps) != 1 || strings.Contains(gaps[0].Literals, d.Topics[0].Factor.At.String()+"\n") != isCertain {
			t.Errorf("%s: %+v", template, gaps)
		}
	}
}
