// Package settings reads a node's properties from where a user may have put
// them: a .properties or YAML file, the environment, the command line. It says
// of each error where the property was given, and owns no property itself.
package settings

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/properties"
)

// Given is a property and where it was given.
type Given struct {
	config.KV
	Where string // "file:line", an environment variable or a flag
}

// EnvironmentPrefix begins the variables that are properties:
// WINDTUNNEL_LOG_RETENTION_MS is log.retention.ms.
const EnvironmentPrefix = "WINDTUNNEL_"

// propertyOf turns what follows the prefix into a property's name, by the rule of
// Kafka's images: an underscore is a dot, two are one, three are a hyphen. Those of
// SCRAM's mechanisms need no three.
func propertyOf(variable string) string {
	name := strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(variable))
	return strings.NewReplacer(".scram.sha.256.", ".scram-sha-256.", ".scram.sha.512.", ".scram-sha-512.").Replace(name)
}

// File reads a .properties file, or a YAML one by its extension.
func File(path string) ([]Given, error) {
	if extension := strings.ToLower(filepath.Ext(path)); extension == ".yaml" || extension == ".yml" {
		data, err := properties.ReadBounded(path)
		if err != nil {
			return nil, fmt.Errorf("read the configuration: %w", err)
		}
		return parseYAML(path, []byte(properties.Decode(data)))
	}
	entries, err := properties.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	given := make([]Given, len(entries))
	for i, e := range entries {
		given[i] = Given{config.KV{Name: e.Key, Value: e.Value}, fmt.Sprintf("%s:%d", path, e.Line)}
	}
	return given, nil
}

// ofService matches what follows the prefix in variables that Kubernetes sets for a Service
// whose name begins with it. No property is called like one.
var ofService = regexp.MustCompile(`^(\w+_)?(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_[A-Z]+(_PROTO|_PORT|_ADDR)?)?)$`)

// Environment reads the variables with the prefix out of a list of NAME=value.
func Environment(environ []string) []Given {
	var out []Given
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		rest, ok := strings.CutPrefix(name, EnvironmentPrefix)
		if !ok || rest == "" || ofService.MatchString(rest) {
			continue
		}
		out = append(out, Given{config.KV{Name: propertyOf(rest), Value: value}, "environment variable " + name})
	}
	return out
}

// Flags reads key=value as given on the command line.
func Flags(overrides []string) ([]Given, error) {
	var out []Given
	for _, text := range overrides {
		name, value, ok := strings.Cut(text, "=")
		if !ok || name == "" {
			return nil, fmt.Errorf("--override %s: want key=value", text)
		}
		out = append(out, Given{config.KV{Name: strings.TrimSpace(name), Value: value}, "--override"})
	}
	return out, nil
}

// Parse reads the properties of several sources, a later one replacing what an
// earlier one says. Within one source a property is given once. The error tells
// of every property that cannot be used: a file that Kafka comes with has ten.
func Parse(sources ...[]Given) (*config.Settings, error) {
	where := make(map[string]string)
	var all []config.KV
	for _, source := range sources {
		once := make(map[string]string)
		for _, g := range source {
			if before, twice := once[g.Name]; twice {
				return nil, fmt.Errorf("%s: property %s is given twice, before at %s", g.Where, g.Name, before)
			}
			once[g.Name] = g.Where
			if _, earlier := where[g.Name]; earlier {
				all = drop(all, g.Name)
			}
			where[g.Name] = g.Where
			all = append(all, g.KV)
		}
	}
	s, err := config.ParseSettings(all)
	if err != nil {
		return nil, mistakes(all, err, where)
	}
	return s, nil
}

// mistakesMax is how many are told at once.
const mistakesMax = 50

// mistakes finds what else is wrong with the properties by leaving out, one by one,
// those that are refused.
func mistakes(all []config.KV, err error, where map[string]string) error {
	var found []error
	for err != nil && len(found) < mistakesMax {
		found = append(found, Locate(err, where))
		var e *config.Error
		if !errors.As(err, &e) || where[e.Name] == "" {
			break
		}
		all = drop(all, e.Name)
		_, err = config.ParseSettings(all)
	}
	return errors.Join(found...)
}

// Locate puts the place of the property at fault before an error.
func Locate(err error, where map[string]string) error {
	var e *config.Error
	if errors.As(err, &e) {
		if place := where[e.Name]; place != "" {
			return fmt.Errorf("%s: %w", place, err)
		}
	}
	return err
}

// Where says where each property of some sources is given; of several places,
// the last.
func Where(sources ...[]Given) map[string]string {
	where := make(map[string]string)
	for _, source := range sources {
		for _, g := range source {
			where[g.Name] = g.Where
		}
	}
	return where
}

// Changed lists the properties that some sources give otherwise than others did.
func Changed(before, after [][]Given) (names []string) {
	old, values := valuesOf(before), valuesOf(after)
	for name, value := range values { //lint:maporder sorted below
		if was, given := old[name]; !given || was != value {
			names = append(names, name)
		}
	}
	for name := range old { //lint:maporder sorted below
		if _, given := values[name]; !given {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func valuesOf(sources [][]Given) map[string]string {
	values := make(map[string]string)
	for _, source := range sources {
		for _, g := range source {
			values[g.Name] = g.Value
		}
	}
	return values
}

func drop(list []config.KV, name string) []config.KV {
	out := list[:0]
	for _, kv := range list {
		if kv.Name != name {
			out = append(out, kv)
		}
	}
	return out
}
