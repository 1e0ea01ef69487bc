package userfile

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// A JSON schema, or the form of a user interface, describes the fields in which someone may later enter Kafka's settings.

var (
	// typeKeys and captionKeys together mark the description of a field.
	typeKeys    = strings.Fields("type control widget component inputType")
	captionKeys = strings.Fields("title label displayName description hint help helpText tooltip placeholder enum default")
	onlyName    = regexp.MustCompile(`^[\w./#$-]+$`)
)

// IsForm reports whether a file is JSON that describes fields, and gives none of Kafka's settings a value.
func IsForm(f File) bool {
	var root any
	if json.Unmarshal([]byte(f.Text), &root) != nil {
		return false
	}
	var search formSearch
	search.visit(root, false)
	return search.hasField && !search.hasSetting
}

type formSearch struct{ hasField, hasSetting bool }

// visit takes namesOnly for a value in which the name of a setting only refers to a field.
func (s *formSearch) visit(value any, namesOnly bool) {
	switch value := value.(type) {
	case string:
		isReference := namesOnly && onlyName.MatchString(value)
		s.hasSetting = s.hasSetting || !isReference && namesSetting(value)
	case []any:
		for _, item := range value {
			s.visit(item, true)
		}
	case map[string]any:
		isOfField := isField(value)
		s.hasField = s.hasField || isOfField
		for key, member := range value {
			if isOfField && slices.Contains(captionKeys, key) {
				continue
			}
			s.hasSetting = s.hasSetting || namesSetting(key) && !isField(member)
			s.visit(member, isOfField)
		}
	}
}

// isField is false for an object that has a value, as a saved form has.
func isField(value any) bool {
	object, _ := value.(map[string]any)
	has := func(key string) bool { return object[key] != nil }
	isOnlyType := len(object) == 1 && has("type")
	return isOnlyType || slices.ContainsFunc(typeKeys, has) && slices.ContainsFunc(captionKeys, has) && !has("value")
}

func namesSetting(text string) bool {
	_, reach := FindSettings(File{Name: "kafka", Text: text + ":"})
	return reach != 0 || addressKey.MatchString(text)
}

var addressKey = regexp.MustCompile(`(?i)bootstrap[._-]?servers$`)
