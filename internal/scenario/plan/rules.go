package plan

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
)

// Rules answers the questions about a cluster that combine several keys of the file, such as the lowest
// min.insync.replicas that a topic has at any time. The loader needs the same answers, so package spec implements and
// describes each method.
type Rules interface {
	Absences(c *spec.Consumer) []spec.Window
	BehavesAsKafka() bool
	ClusterWarnings() []string
	CompactionOf(t *spec.Topic) guarantee.Compaction
	Compacts() bool
	Compresses(p *spec.Producer) bool
	CopyKeys(c *spec.Consumer) spec.Keys
	DeadLetterQueue(group string) string
	DefaultSettle() time.Duration
	EventAge(t *spec.Topic) time.Duration
	EverFollowsKafkaBefore(release string) bool
	FromTheStart(c *spec.Consumer) bool
	Grows() bool
	RemoteMetadataMinISR() int
	HasDynamicQuorum() bool
	HasHistory() bool
	HasTieredTopic() bool
	HoldsLetters(topic string) bool
	InternalUncleanElection() bool
	IsClient(name string) bool
	IsProgram(t *spec.Target) bool
	IsTiered(t *spec.Topic) bool
	LastingOverloads() []string
	LeastLevel(feature string) int16
	Libraries() (list []clientconfig.Library)
	LoadEnd(p *spec.Producer) time.Duration
	MeasuresProgram(a *spec.Assertion) bool
	MinInsyncReplicas(t *spec.Topic) int
	MostClients(entry string, count int64) int64
	Moves(e *spec.Event, current spec.Layout) []spec.Move
	Overloads() []string
	NeedsProgram() error
	NoPhantomReads() guarantee.Claim
	OffersMost() (records float64)
	OffsetsRetention() time.Duration
	OpenTrace(p *spec.Producer) (*traffic.Trace, error)
	PartitionsAtEnd(t *spec.Topic) int64
	WrittenTo(topic string) spec.Throughput
	PartitionsEver(t *spec.Topic) int64
	FinishesLater(c *spec.Consumer) bool
	OutgrowsChangelog(c *spec.Consumer) bool
	Poisons(c *spec.Consumer) bool
	ProducersExpire() bool
	ProgramInstances() int
	ReplayedThroughput(p *spec.Producer) (mean spec.Throughput, pass time.Duration)
	SettingsOf(t *spec.Topic) []*config.Topic
	ShareGroup(name string) *config.ShareGroups
	SlowestProcessing(c *spec.Consumer) time.Duration
	Spares(c *spec.Consumer) (spares int64)
	SplitsRecords(n spec.Scale) bool
	StartingQuotas(watchers ...string) []spec.Quota
	Topic(name string) *spec.Topic
	TopicIndex(name string) int
	Transactional(topic string) bool
	UncleanElection(t *spec.Topic) bool
}
