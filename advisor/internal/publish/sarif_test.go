package publish

import (
	"cmp"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/check"
)

// sarifObjects has, for each key that holds objects, the properties that the schema of SARIF 2.1.0 requires, and some that it allows.
var sarifObjects = map[string]struct{ required, optional string }{
	"log":                            {"version runs", "$schema"},
	"runs":                           {"tool", "columnKind results invocations"},
	"invocations":                    {"executionSuccessful", "toolConfigurationNotifications"},
	"toolConfigurationNotifications": {"message", "level"},
	"tool":                           {"driver", ""},
	"driver":                         {"name", "rules"},
	"rules":                          {"id shortDescription fullDescription help", ""}, // GitHub requires the texts
	"fullDescription":                {"text", ""},
	"help":                           {"text", ""},
	"shortDescription":               {"text", ""},
	"results":                        {"message", "ruleId level locations partialFingerprints baselineState"},
	"message":                        {"text", ""},
	"partialFingerprints":            {"finding/v1", ""}, // upload-sarif warns of a primaryLocationLineHash that is not its own
	"locations":                      {"", "physicalLocation"},
	"physicalLocation":               {"artifactLocation", "region"},
	"artifactLocation":               {"", "uri"},
	"region":                         {"startLine startColumn endLine endColumn", ""},
}

// sarifValues has the schema's enums, minimums and formats. Every other value is a string.
var sarifValues = map[string]string{
	"version":             `"2\.1\.0"`,
	"columnKind":          `"(utf16CodeUnits|unicodeCodePoints)"`,
	"level":               `"(none|note|warning|error)"`,
	"baselineState":       `"(new|unchanged|updated|absent)"`,
	"executionSuccessful": `true|false`,
	"startLine":           `[1-9]\d*`,
	"startColumn":         `[1-9]\d*`,
	"endLine":             `[1-9]\d*`,
	"endColumn":           `[1-9]\d*`,
	"uri":                 `"([\w.~:/-]|%[0-9A-F]{2})+"`,
}

func validateSARIF(t *testing.T, key string, value json.RawMessage) {
	shape, isObject := sarifObjects[key]
	if !isObject {
		if !regexp.MustCompile("^" + cmp.Or(sarifValues[key], `".+"`) + "$").Match(value) {
			t.Errorf("%s is %s", key, value)
		}
		return
	}
	if !slices.Contains([]string{"runs", "invocations", "toolConfigurationNotifications", "rules", "results", "locations"}, key) {
		value = json.RawMessage("[" + string(value) + "]")
	}
	var objects []map[string]json.RawMessage
	if err := json.Unmarshal(value, &objects); err != nil || objects == nil {
		t.Fatalf("%s is %s: %v", key, value, err)
	}
	for i, object := range objects {
		if key == "rules" && i > 0 && reflect.DeepEqual(object, objects[0]) {
			t.Error("the first rule is repeated")
		}
		for name := range strings.FieldsSeq(shape.required) {
			if object[name] == nil {
				t.Errorf("%s lacks %s", key, name)
			}
		}
		for name, child := range object {
			if !slices.Contains(strings.Fields(shape.required+" "+shape.optional), name) {
				t.Errorf("%s has the unknown property %s", key, name)
			}
			validateSARIF(t, name, child)
		}
	}
}

// Goal: the log meets the schema, with and without findings, places and a baseline.
func TestSARIFMeetsTheSchema(t *testing.T) {
	more := sample()
	more.Findings = append(more.Findings, more.Findings[0])
	more.Findings[3].File = "/other/ü #1.yml"
	for _, d := range []*Document{New(&check.Report{Verdict: "pass"}, nil), New(more, nil), New(more, sample())} {
		validateSARIF(t, "log", json.RawMessage(render(t, d)[FileSARIF]))
	}
}
