# MirrorMaker 2, and a failover.
# row.go describes the keys of a row.

- names: [emit.checkpoints.interval.seconds]
  least: 5
  most: 300
  low: The mirror reads the offsets of every group every {value}
  high: The translated offsets are up to {value} old
  source: "MirrorMaker's configuration reference: default 60."

- names: [sync.group.offsets.interval.seconds]
  least: 5
  most: 300
  low: The mirror commits offsets for every group every {value}
  high: The mirror commits translated offsets only every {value}
  source: "MirrorMaker's configuration reference: default 60."

- names: [refresh.topics.interval.seconds, refresh.groups.interval.seconds]
  least: 30
  most: 600
  low: The mirror lists all topics or groups every {value}
  high: The mirror finds a new topic or group only after up to {value}
  source: "MirrorMaker's configuration reference: default 600."

- names: [offset.lag.max]
  least: 10
  most: 1000
  low: The mirror writes an offset sync for every {value} records of a partition
  high: A translated offset lies up to {value} records back in each partition, and further for a group that lags
  source: "MirrorMaker's configuration reference: default 100."

- names: [offset.flush.interval.ms]
  least: 5000
  most: 120000
  low: The mirror stores its positions every {value}
  high: After a crash the mirror copies up to {value} of records again
  source: "Kafka Connect's configuration reference: default 60000."

- names: [tasks.max]
  least: 1
  most: 32
  low: The mirror copies all partitions with {value} consumers and producers
  high: The mirror runs up to {value} consumers and producers, each with its own buffers
  source: "Kafka Connect's configuration reference: default 1, at least 1."

- names: [sync.group.offsets.enabled]
  cost: The mirror commits offsets in the target for each group that has no members there.
  remedies:
    - rule: sync-group-offsets
      order: 60
      value: true
      explains: The standby has no offsets for a group, unless an operator first translates the mirror's checkpoints
      cost: The mirror needs permission to commit the groups' offsets in its target.

- names: [consumer.isolation.level]
  cost: The mirror copies a record only when its transaction has committed.

- names: [producer.compression.type]
  cost: The mirror's worker needs processor time to compress the copies.

- names: [log.message.timestamp.before.max.ms]
  cost: The brokers accept records with any old timestamp, which retention may delete at once.

- names: [topics, topics.exclude]
  cost: The copies take disk space in the target, and traffic between the clusters.

- names: [by_duration]
  cost: The groups read more records again.
