package client

import "github.com/windtunnel/windtunnel/clock"

// ignoringObserver is the base for the observers of an application's inner consumers, which need only a few calls.
type ignoringObserver struct{}

func (ignoringObserver) Delivered(*Delivery)                                      {}
func (ignoringObserver) Skipped(*Delivery)                                        {}
func (ignoringObserver) Withheld(*Delivery)                                       {}
func (ignoringObserver) Marker(*Marker)                                           {}
func (ignoringObserver) Fetched(Exchange)                                         {}
func (ignoringObserver) HighWatermark(int32, TopicPartition, int64, int32)        {}
func (ignoringObserver) Position(int32, TopicPartition, int64, PositionReason)    {}
func (ignoringObserver) PassedOver(*PassedOver)                                   {}
func (ignoringObserver) CommitInvoked(*Commit)                                    {}
func (ignoringObserver) Committed(*Commit, bool, int16)                           {}
func (ignoringObserver) FetchInvoked(int32, TopicPartition)                       {}
func (ignoringObserver) FetchAnswered(int32, TopicPartition, int64, uint64, bool) {}
func (ignoringObserver) Assigned(int32, int32, string, []TopicPartition)          {}
func (ignoringObserver) Revoked(int32, int32, string, []TopicPartition)           {}
func (ignoringObserver) Lost(int32, int32, string, []TopicPartition)              {}
func (ignoringObserver) PolledLate(int32)                                         {}
func (ignoringObserver) Corrupt(int32, TopicPartition, int64, string)             {}
func (ignoringObserver) ListedEnd(*ListedEnd)                                     {}
func (ignoringObserver) ListInvoked(int32, TopicPartition, clock.Instant)         {}
func (ignoringObserver) Stopped(int32, int16, string)                             {}

// ignoringProducerObserver is the same for inner producers.
type ignoringProducerObserver struct{}

func (ignoringProducerObserver) Began(TopicPartition, clock.Instant)   {}
func (ignoringProducerObserver) Invoked(*Batch)                        {}
func (ignoringProducerObserver) Dropped(TopicPartition, []Due, string) {}
func (ignoringProducerObserver) Retried(*Batch, int16)                 {}
func (ignoringProducerObserver) Split(*Batch, bool)                    {}
func (ignoringProducerObserver) Produced(Exchange)                     {}
func (ignoringProducerObserver) Transaction(*Transaction)              {}
