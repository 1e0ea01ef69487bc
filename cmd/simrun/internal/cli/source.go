package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/hunt"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// sourceBytesMax is more than the loader accepts: enough of any file for it to
// say so, and little enough for /dev/zero.
const sourceBytesMax = 8 << 20

// source is a scenario's text and the name under which it was asked for.
type source struct {
	name string
	text []byte
}

// readSource reads a scenario file or, for a bare name, a shipped scenario. A
// file of that name comes first, as it is nearer to the user.
func readSource(name string, commandNames []string) (source, error) {
	info, err := os.Stat(name)
	bare := !strings.ContainsAny(name, `/\.`)
	switch {
	case err == nil && !info.IsDir():
		text, err := readBounded(name)
		return source{name, text}, err
	case bare && name != "" && (err == nil || errors.Is(err, fs.ErrNotExist)):
		text, err := readBuiltIn(name)
		switch command := config.Nearest(name, commandNames); {
		case err != nil && command != "":
			err = fmt.Errorf("no file %q here and %w (simrun list shows all); did you mean the command simrun %s?", name, err, command)
		case err != nil:
			err = fmt.Errorf("no file %q here and %w (simrun list shows all)", name, err)
		}
		return source{name, text}, err
	case err == nil:
		return source{}, fmt.Errorf("%s is a directory; give the scenario files in it, or check its cluster with simrun check", name)
	case errors.Is(err, fs.ErrNotExist) && slices.Contains(builtInNames(""), bareName(name)):
		return source{}, fmt.Errorf("no file %q; for the built-in scenario of that name, run simrun %s", name, bareName(name))
	case errors.Is(err, fs.ErrNotExist):
		return source{}, fmt.Errorf("no file %q; simrun list shows the built-in scenarios", name)
	}
	return source{}, fmt.Errorf("read the scenario: %w", err)
}

// bareName is a path's last part without what follows a dot.
func bareName(path string) string {
	base, _, _ := strings.Cut(filepath.Base(path), ".")
	return base
}

func readBounded(name string) ([]byte, error) {
	text, err := fileio.ReadStart(name, sourceBytesMax)
	if err != nil {
		return nil, fmt.Errorf("read the scenario: %w", err)
	}
	return text, nil
}

// loaded is a scenario that can be run.
type loaded struct {
	source
	scenario *spec.Scenario
	flags    string // the scenario flags that were applied, each with a leading space
}

// args returns the file and the scenario flags, quoted for a shell.
func (l loaded) args() string { return shellQuote(l.name) + l.flags }

// loadAll loads every file and complains about every bad one, so that one call
// shows all that has to be fixed.
func (a *App) loadAll(names []string) ([]loaded, error) {
	var all []loaded
	bad := false
	for _, name := range names {
		one, err := a.load(name)
		if err != nil {
			a.complain(err)
			bad = true
			continue
		}
		a.warnOfOverloads(one)
		all = append(all, one)
	}
	if bad {
		return nil, errComplained
	}
	return all, nil
}

// warnOfOverloads says before a run which machines cannot sustain its load.
func (a *App) warnOfOverloads(one loaded) {
	for _, text := range warningsOf(one.scenario) {
		a.warn("%s: warning: %s\n", one.name, text)
		a.warned = append(a.warned, text)
	}
}

// warningsOf lists what a user should know about a valid scenario before it runs.
func warningsOf(s *spec.Scenario) []string { return s.Warnings() }

// load reads a scenario and applies the scenario flags to it.
func (a *App) load(name string) (loaded, error) {
	src, err := readSource(name, a.commandNames)
	if err != nil {
		return loaded{}, err
	}
	one, err := a.scenarioFlags.apply(src)
	if err != nil {
		return loaded{}, withImportHint(src, err)
	}
	a.noteTraces(one.scenario)
	return one, nil
}

// scenarioFlags change a scenario as it is loaded. Every command that takes a scenario has them.
type scenarioFlags struct {
	settings settingsFlag
	forHunt  bool
}

// uselessFlags has the scenario flags that would change nothing in a command, or that the command cannot follow.
var uselessFlags = map[string][]string{
	"size": {"scale", "fast"}, "hunt": {"fast"}, "exec": {"scale"}, "k6": {"porcupine"}, "show": {"porcupine"}, "validate": {"porcupine"},
}

func (f *scenarioFlags) addTo(cmd *cobra.Command) {
	f.flagSet().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(uselessFlags[cmd.Name()], flag.Name) {
			cmd.Flags().AddFlag(flag)
		}
	})
}

func (f *scenarioFlags) flagSet() *pflag.FlagSet {
	set := pflag.NewFlagSet("scenario", pflag.ContinueOnError)
	set.SortFlags = false
	set.Var(&f.settings, "set", "override a key or Kafka property, such as topics.orders.config.min.insync.replicas=2 (repeatable)")
	set.Func("scale", "run a scale model, `1/N`: divide the load and all capacities by N, and keep topology and timeouts; auto picks N", func(text string) error {
		f.settings = append(f.settings, yamltree.Setting{Path: "scale", Value: text})
		return nil
	})
	set.BoolFunc("fast",
		"finish several times sooner by sending records in bursts while the cluster is steady; every record is still checked",
		func(text string) error {
			f.settings = append(f.settings, yamltree.Setting{Path: "fast", Value: text})
			return nil
		})
	set.BoolFunc("exact", "run with exact timing, even if the scenario has fast: true", func(text string) error {
		exact, err := strconv.ParseBool(text)
		if exact {
			f.settings = append(f.settings, yamltree.Setting{Path: "fast", Value: "false"})
		}
		return err
	})
	set.BoolFunc("porcupine", "have porcupine check the whole history of every partition, not a sample", func(text string) error {
		all, err := strconv.ParseBool(text)
		if err != nil {
			return errors.New("the flag takes no value; for a share of the partitions, use --set checks.porcupine=50%")
		}
		if all {
			f.settings = append(f.settings, everyPartition)
		}
		return nil
	})
	return set
}

// everyPartition is what --porcupine stands for.
var everyPartition = yamltree.Setting{Path: "checks.porcupine", Value: "100%"}

// apply returns the scenario with the flags applied. They become part of its text, so child
// processes and the copy in a report need not know about them.
func (f *scenarioFlags) apply(src source) (loaded, error) {
	if i := slices.Index(f.settings, yamltree.Setting{Path: "scale", Value: "auto"}); i >= 0 {
		return f.applyBestScale(src, i)
	}
	one := loaded{source: src}
	var err error
	if len(f.settings) > 0 {
		for _, s := range f.settings {
			switch {
			case s.Path == "scale":
				one.flags += " --scale " + shellQuote(s.Value)
			case s.Path == "fast" && s.Value == "true":
				one.flags += " --fast"
			case s.Path == "fast" && s.Value == "false":
				one.flags += " --exact"
			case s == everyPartition:
				one.flags += " --porcupine"
			default:
				one.flags += " --set " + shellQuote(s.Shown().String())
			}
		}
		if f.forHunt {
			_, one.text, err = hunt.Load(src.text, src.name, f.settings)
		} else {
			one.text, err = spec.Apply(src.text, src.name, f.settings)
		}
		if wrong := new(yamltree.SettingError); errors.As(err, &wrong) {
			return loaded{}, fmt.Errorf("%s: %w", src.name, err)
		}
		if err != nil {
			return loaded{}, fmt.Errorf("%w\n(in the scenario as changed by%s)", err, one.flags)
		}
	}
	if f.forHunt {
		one.scenario, _, err = hunt.Load(one.text, src.name, nil)
		return one, err
	}
	one.scenario, err = spec.Load(one.text, src.name)
	return one, err
}

// settingsFlag collects each --set.
type settingsFlag []yamltree.Setting

func (s *settingsFlag) Type() string   { return "PATH=VALUE" }
func (s *settingsFlag) String() string { return "" }

func (s *settingsFlag) Set(text string) error {
	setting, err := yamltree.ParseSetting(text)
	if err == nil {
		*s = append(*s, setting)
	}
	return err
}

// applyBestScale replaces the i-th setting, --scale auto, by the scale that it stands for.
func (f *scenarioFlags) applyBestScale(src source, i int) (loaded, error) {
	chosen := scenarioFlags{settings: slices.Clone(f.settings), forHunt: f.forHunt}
	chosen.settings[i].Value = "1/1"
	full, err := chosen.apply(src)
	if err != nil {
		return full, err
	}
	chosen.settings[i].Value = runner.BestScale(full.scenario).String()
	return chosen.apply(src)
}
