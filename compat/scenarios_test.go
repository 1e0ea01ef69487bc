package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every valid scenario file of the release is still valid, and every shipped one still has its name.
func TestScenarioFiles(t *testing.T) { eachRelease(t, checkScenarioFiles) }

func checkScenarioFiles(t *testing.T, r release) {
	if r.recording() {
		recordScenarios(t, r)
	}
	dir := r.unpack(t, "scenarios")
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.yaml"))
	check(t, err)
	if len(files) == 0 {
		t.Fatal("scenarios.zip is empty")
	}
	args := append([]string{"validate"}, files...)
	for _, file := range files {
		if filepath.Base(filepath.Dir(file)) == "scenarios" {
			args = append(args, strings.TrimSuffix(filepath.Base(file), ".yaml"))
		}
	}
	if out, status := run(t, command(t, current(t, "simrun"), args...)); status != 0 {
		t.Errorf("simrun validate: exit status %d\n%s", status, out)
	}
}

func recordScenarios(t *testing.T, r release) {
	dir := t.TempDir()
	for _, from := range []string{"scenarios", "scenarios/museum", "scenarios/testdata", "scenarios/testdata/regressions"} {
		files, err := filepath.Glob(filepath.Join(released(t, "src"), from, "*.yaml"))
		check(t, err)
		for _, file := range files {
			text, err := os.ReadFile(file)
			check(t, err)
			copied := filepath.Join(dir, filepath.Base(from), filepath.Base(file))
			writeFile(t, copied, text)
			// A file that is invalid on purpose, or needs another beside it, is left out.
			if _, status := run(t, command(t, released(t, "simrun"), "validate", copied)); status != 0 {
				check(t, os.Remove(copied))
			}
		}
	}
	r.pack(t, "scenarios", dir)
}

// Every key of a scenario file still exists, with every word that it accepted: verbs, executors and metrics among them.
func TestScenarioKeys(t *testing.T) {
	withLastRelease(t, func(t *testing.T, r release) {
		r.requireNames(t, "scenario-keys.txt", "simrun", func(simrun string) []string {
			var root schema
			check(t, json.Unmarshal([]byte(succeed(t, command(t, simrun, "schema"))), &root))
			return root.keys("", &root, 0)
		})
	})
}

// schema is the part of JSON Schema that names keys and values.
type schema struct {
	Properties          map[string]*schema
	Items               *schema
	AnyOf, OneOf, AllOf []*schema
	Enum                []any
	Ref                 string             `json:"$ref"`
	Definitions         map[string]*schema `json:"$defs"`
	// AdditionalProperties is false, or the schema of the values of a map.
	AdditionalProperties json.RawMessage
}

// keys lists PATH for each key and PATH=WORD for each value of an enumeration. A reference is followed once on a path.
func (s *schema) keys(path string, root *schema, references int) (keys []string) {
	if s == nil {
		return nil
	}
	for name, value := range s.Properties {
		keys = append(append(keys, path+"."+name), value.keys(path+"."+name, root, references)...)
	}
	for _, word := range s.Enum {
		keys = append(keys, fmt.Sprintf("%s=%v", path, word))
	}
	for _, alternatives := range [][]*schema{s.AnyOf, s.OneOf, s.AllOf, {s.Items}} {
		for _, alternative := range alternatives {
			keys = append(keys, alternative.keys(path, root, references)...)
		}
	}
	keys = append(keys, s.mapValues().keys(path+".*", root, references)...)
	if pointer, ok := strings.CutPrefix(s.Ref, "#/"); ok && references == 0 {
		keys = append(keys, root.at(strings.Split(pointer, "/")).keys(path, root, 1)...)
	}
	return keys
}

// at follows the steps of a JSON pointer. It returns nil if they lead nowhere.
func (s *schema) at(steps []string) *schema {
	if s == nil || len(steps) == 0 {
		return s
	}
	switch steps[0] {
	case "$defs":
		return s.Definitions[steps[1]].at(steps[2:])
	case "properties":
		return s.Properties[steps[1]].at(steps[2:])
	case "items":
		return s.Items.at(steps[1:])
	case "additionalProperties":
		return s.mapValues().at(steps[1:])
	}
	return nil
}

// mapValues returns the schema of the values of a map, or nil.
func (s *schema) mapValues() *schema {
	values := new(schema)
	if json.Unmarshal(s.AdditionalProperties, values) != nil {
		return nil
	}
	return values
}

// Every property that brokerd listed is still listed.
func TestBrokerProperties(t *testing.T) {
	property := regexp.MustCompile(`(?m)^[\w.]+=`)
	withLastRelease(t, func(t *testing.T, r release) {
		r.requireNames(t, "properties.txt", "brokerd", func(brokerd string) []string {
			return property.FindAllString(succeed(t, command(t, brokerd, "config")), -1)
		})
	})
}
