package cli

import (
	"cmp"
	"errors"
	"log/slog"
	"strings"

	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/server"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/settings"
)

// settings reads and checks a node's properties from all their sources.
func (a *App) settings(f *runFlags) (*settings.Parsed, error) {
	sources, err := a.sources(f)
	if err != nil {
		return nil, err
	}
	parser := settings.Parser{Strict: f.strict, Environ: a.Environ, KafkaEnv: f.kafkaEnv, BitnamiDirs: settings.BitnamiDirs}
	return parser.Parse(sources...)
}

// sources are where the settings come from, the strongest last.
func (a *App) sources(f *runFlags) ([][]settings.Given, error) {
	var base, kafka []settings.Given
	var err error
	switch {
	case f.dev && f.config != "":
		err = errors.New("--dev and --config cannot be used together")
	case f.dev:
		base = devDefaults(f.data, f.listen)
	case f.config != "":
		base, err = settings.File(f.config)
	case !f.kafkaEnv:
		err = errors.New("give --dev for one node on this machine, --config FILE for a node of a cluster, or --kafka-env to read KAFKA_* variables; see brokerd --help")
	case len(settings.KafkaVariables(a.Environ)) == 0:
		err = errors.New("--kafka-env: no KAFKA_* variable sets a property; set KAFKA_NODE_ID, KAFKA_PROCESS_ROLES and KAFKA_LISTENERS, or add --dev")
	}
	if err == nil && f.kafkaEnv {
		kafka, err = settings.KafkaEnvironment(a.Environ, settings.ImageSecrets)
	}
	if err != nil {
		return nil, err
	}
	flags, err := settings.Flags(f.overrides)
	return [][]settings.Given{base, kafka, settings.Environment(a.Environ), flags}, err
}

// imageClusterID is the id of a new cluster under --kafka-env without CLUSTER_ID. Kafka's
// image has a fixed default too, and Compose files rely on it.
const imageClusterID = "d2luZHR1bm5lbC1rYWZrYQ"

// disposableVariable is for harnesses that destroy disks on purpose. It is no property, so that releases without it ignore it.
const disposableVariable = "BROKERD_DISPOSABLE_DATA"

func (a *App) serverOptions(f *runFlags, s *settings.Parsed, log *slog.Logger) (server.Options, error) {
	o := server.Options{Settings: s.Settings, ClusterID: f.clusterID, Standalone: f.standalone, InitialControllers: f.initialControllers, Logger: log}
	o.Dev, o.OpenS3, o.NoInitialControllers = f.dev, a.OpenS3, f.noInitialControllers
	o.HasDisposableData = settings.Getenv(a.Environ, disposableVariable) == "true"
	if !f.kafkaEnv {
		return o, nil
	}
	id, err := settings.ClusterID(a.Environ)
	o.ClusterID = cmp.Or(o.ClusterID, id)
	o.DefaultClusterID = imageClusterID
	if !o.Standalone && !o.NoInitialControllers && s.Node.QuorumVoters == "" {
		o.InitialControllers = cmp.Or(o.InitialControllers, settings.Getenv(a.Environ, "KAFKA_INITIAL_CONTROLLERS"))
	}
	return o, err
}

// warnAboutSettings logs what the user has set and the node does not use: names, never values.
func (a *App) warnAboutSettings(f *runFlags, s *settings.Parsed, log *slog.Logger) {
	if len(s.Ignored) > 0 {
		log.Warn("ignoring properties that have no effect here; see brokerd config NAME", "properties", strings.Join(s.Ignored, ", "))
	}
	if len(s.Repeated) > 0 {
		log.Warn("properties are set twice; the later value wins", "properties", strings.Join(s.Repeated, "; "))
	}
	if names := settings.UnusedVariables(a.Environ); len(names) > 0 && f.kafkaEnv {
		log.Warn("ignoring environment variables that set no property", "variables", strings.Join(names, ", "))
	}
	if names := settings.KafkaVariables(a.Environ); len(names) > 0 && !f.kafkaEnv {
		log.Warn("ignoring KAFKA_* environment variables; --kafka-env reads them", "variables", strings.Join(names, ", "))
	}
}
