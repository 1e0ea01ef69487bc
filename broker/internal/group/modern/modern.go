// Package modern owns what consumer groups (KIP-848), share groups (KIP-932) and streams groups
// (KIP-1071) have in common: their epochs, the parts of their records in __consumer_offsets, what
// members are told that are refused, and the hash by which a group finds that its topics have
// changed. It decides nothing about members.
package modern

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// TopicPartition is a partition of a topic.
type TopicPartition = assignor.TopicPartition

// Epochs are how far a group has come. Whatever asks for another assignment raises Epoch; the
// assignor's answer is the target of that epoch.
type Epochs struct {
	Epoch       int32
	TargetEpoch int32 // of which the targets are; at most Epoch
	TargetTime  int64 // wall clock of the last assignment, in milliseconds; 0 if unknown
	TopicsHash  int64 // of the topics that the last Epoch took into account
}

// FirstEpoch is that of a group in which nobody subscribes to anything yet.
const FirstEpoch = 1

// AssignmentDue says that the group needs another target and has kept the last one for long enough. One
// from the future is from before the clock was set back, or another broker's: Kafka waits until then.
func (e *Epochs) AssignmentDue(now, intervalMillis int64) bool {
	since := now - e.TargetTime
	return e.Epoch > e.TargetEpoch && (mark.If(since < 0, "assigned-in-the-future") || since >= intervalMillis)
}

// Error is what a member hears that is refused.
type Error struct {
	Code    int16
	Message string
}

// Text returns the message as responses have it: null if there is none.
func (e *Error) Text() *string {
	if e.Message == "" {
		return nil
	}
	return &e.Message
}

// Refuse makes an Error of one of Kafka's.
func Refuse(e *kerr.Error, format string, args ...any) *Error {
	return &Error{e.Code, fmt.Sprintf(format, args...)}
}

// Sorted returns each topic once; nil if there is none.
func Sorted(topics []string) []string {
	if len(topics) == 0 {
		return nil
	}
	topics = slices.Clone(topics)
	slices.Sort(topics)
	return slices.Compact(topics)
}

// Same compares what may be unset.
func Same(a, b *string) bool { return a == b || a != nil && b != nil && *a == *b }
