package mirrorconfig

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/spelling"
)

// Error says what is wrong with a property.
type Error struct {
	Problem    string
	Suggestion string
	NameWrong  bool // the name is at fault, not the value
}

func (e *Error) Error() string { return e.Problem }

type setter func(value string) *Error

const secondsMax = 1_000_000_000

func (s *Settings) setters() map[string]setter {
	replicas := func(field *int64) setter { return number(field, -1, 100) }
	return map[string]setter{
		"topics":                    patterns(&s.Topics.Include),
		"topics.exclude":            patterns(&s.Topics.Exclude),
		"groups":                    patterns(&s.Groups.Include),
		"groups.exclude":            patterns(&s.Groups.Exclude),
		"config.properties.exclude": patterns(&s.ExcludedProperties),

		Release:                             s.setRelease,
		CheckpointPrefix + "topics":         patterns(&s.CheckpointTopics.Include),
		CheckpointPrefix + "topics.exclude": patterns(&s.CheckpointTopics.Exclude),

		PolicyClass:                    s.setPolicy,
		"replication.policy.separator": text(&s.Separator),
		"source.cluster.alias":         text(&s.Source),
		"target.cluster.alias":         text(&s.Target),

		CheckpointsEnabled:       boolean(&s.Checkpoints.Enabled),
		CheckpointInterval:       number(&s.Checkpoints.Seconds, -1, secondsMax),
		GroupSyncEnabled:         boolean(&s.GroupSync.Enabled),
		GroupSyncInterval:        number(&s.GroupSync.Seconds, -1, secondsMax),
		"refresh.topics.enabled": boolean(&s.TopicRefresh.Enabled),
		TopicsInterval:           number(&s.TopicRefresh.Seconds, -1, secondsMax),
		"refresh.groups.enabled": boolean(&s.GroupRefresh.Enabled),
		GroupsInterval:           number(&s.GroupRefresh.Seconds, -1, secondsMax),

		FlushInterval:                 number(&s.FlushMillis, 1, secondsMax),
		"emit.offset-syncs.enabled":   boolean(&s.OffsetSyncs),
		"offset-syncs.topic.location": choice(&s.SyncsOnTarget, "target", "source"),
		OffsetLagMax:                  number(&s.OffsetLagMax, 0, math.MaxInt64),
		TasksMax:                      number(&s.Tasks, 1, math.MaxInt32),
		"exactly.once.source.support": choice(&s.ExactlyOnce, "enabled", "preparing", "disabled"),

		ReplicationFactor:                       replicas(&s.Replicas),
		"checkpoints.topic.replication.factor":  replicas(&s.CheckpointReplicas),
		"offset-syncs.topic.replication.factor": replicas(&s.SyncReplicas),
		"offset.storage.replication.factor":     replicas(&s.PositionReplicas),
	}
}

// harmless are patterns of the properties that change nothing that a simulation shows.
var harmless = []string{
	`(emit\.)?heartbeats\..*`, `sync\.topic\.(acls|configs)\..*`, `(config|status|offset)\.storage\..*`, `.*\.converter(\..*)?`,
	`.*bootstrap\.servers`, `(.*\.)?(ssl|sasl|security|admin)\..*`, `(plugin|rest|metrics?|dedicated|errors\.log)\..*`, `config\.providers.*`,
	`listeners|name|enabled|clusters|(group|client)\.id|connector\.class|offset\.flush\.timeout\.ms|consumer\.poll\.timeout\.ms`,
	`use\.(defaults\.from|incremental\.alter\.configs)|add\.source\.alias\.to\.metrics|replication\.policy\.internal\..*`,
}

// Names lists the properties that have an effect, without those of the clients.
func Names() []string { return slices.Sorted(maps.Keys(new(Settings).setters())) }

var prefixesOfClients = regexp.MustCompile(`^((source|target)\.(cluster\.)?)?(consumer|producer)\.(override\.)?`)

// Canonical removes the prefixes that name the flow or one of its clusters. A client's property becomes consumer.NAME or
// producer.NAME. It returns "" for a property of a client that copies no records, such as the source's producer.
func (f Flow) Canonical(name string) string {
	name = strings.TrimPrefix(name, f.Source+"->"+f.Target+".")
	for _, side := range []Property{{Name: "source.", Value: f.Source}, {Name: "target.", Value: f.Target}} {
		rest, found := strings.CutPrefix(name, side.Value+".")
		switch {
		case !found || slices.Contains(Names(), name):
		case prefixesOfClients.MatchString(rest):
			name = side.Name + rest
		case !strings.HasPrefix(rest, "cluster."):
			name = rest
		}
	}
	client := prefixesOfClients.FindStringSubmatch(name)
	if client == nil {
		return strings.Replace(name, ".blacklist", ".exclude", 1)
	}
	if side, role := client[2], client[4]; side == "source" && role == "producer" || side == "target" && role == "consumer" {
		return ""
	}
	return client[4] + "." + name[len(client[0]):]
}

// Set applies a property under its canonical name.
func (s *Settings) Set(p Property) *Error {
	if set, known := s.setters()[p.Name]; known {
		return set(strings.TrimSpace(p.Value))
	}
	switch role, name, _ := strings.Cut(p.Name, "."); {
	case matchesAny(harmless, p.Name):
		s.Ignored = append(s.Ignored, p.Name)
	case role == "consumer":
		s.Consumer = append(s.Consumer, Property{name, p.Value})
	case role == "producer":
		s.Producer = append(s.Producer, Property{name, p.Value})
	case p.Name == "scheduled.rebalance.max.delay.ms":
		return &Error{Problem: "is not simulated, because a mirror has one worker; kill the mirror for that long instead", NameWrong: true}
	default:
		return &Error{
			Problem:    "is unknown; the properties of its clients begin with consumer. or producer.",
			Suggestion: spelling.Nearest(p.Name, Names()), NameWrong: true,
		}
	}
	return nil
}

func (s *Settings) setPolicy(class string) *Error {
	return choice(&s.Identity, "IdentityReplicationPolicy", "DefaultReplicationPolicy")(class[strings.LastIndexByte(class, '.')+1:])
}

var releaseText = regexp.MustCompile(`^([2-9])(\.\d{1,2})?$`) // YAML may have made 4 of 4.0

func (s *Settings) setRelease(release string) *Error {
	parts := releaseText.FindStringSubmatch(release)
	if parts == nil {
		return &Error{Problem: "must be a release of Kafka, such as 3.9"}
	}
	s.IsBefore4 = parts[1] < "4"
	return nil
}

func text(field *string) setter {
	return func(value string) *Error {
		*field = value
		return nil
	}
}

func boolean(field *bool) setter { return choice(field, "true", "false") }

// choice sets a field if the value is the first of the words.
func choice(field *bool, words ...string) setter {
	return func(value string) *Error {
		at := slices.IndexFunc(words, func(word string) bool { return strings.EqualFold(word, value) })
		if at < 0 {
			return &Error{Problem: "must be " + strings.Join(words, " or "), Suggestion: spelling.Nearest(value, words)}
		}
		*field = at == 0
		return nil
	}
}

func number(field *int64, least, most int64) setter {
	return func(value string) *Error {
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil || n < least || n > most {
			return &Error{Problem: fmt.Sprintf("must be a whole number from %d to %d", least, most)}
		}
		*field = n
		return nil
	}
}

func patterns(field *[]string) setter {
	return func(value string) *Error {
		*field = nil
		for pattern := range strings.SplitSeq(value, ",") {
			pattern = strings.TrimSpace(pattern)
			if _, err := regexp.Compile(pattern); err != nil {
				return &Error{Problem: "must be names or regular expressions without lookaround, such as orders or .*"}
			}
			*field = append(*field, pattern)
		}
		return nil
	}
}
