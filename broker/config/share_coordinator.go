package config

// ShareCoordinator holds the settings of share coordinators and their log (KIP-932). Times are
// milliseconds.
type ShareCoordinator struct {
	TopicPartitions        int64
	TopicReplicationFactor int64
	TopicMinISR            int64
	TopicSegmentBytes      int64
	WriteTimeoutMillis     int64
	UpdatesPerSnapshot     int64
	PruneIntervalMillis    int64
	ColdIntervalMillis     int64 // share.coordinator.cold.partition.snapshot.interval.ms
}

func shareCoordinatorRows() []Row[Broker] {
	row := func(p Property, field func(*ShareCoordinator) any) Row[Broker] {
		p.Name = "share.coordinator." + p.Name
		return Row[Broker]{p, func(b *Broker) any { return field(&b.ShareCoordinator) }}
	}
	return []Row[Broker]{
		row(Property{Name: "cold.partition.snapshot.interval.ms", Type: TypeInt, Default: "300000", Min: 1,
			Doc: "How often an idle share-partition gets a new snapshot, so that older records can be deleted."},
			func(s *ShareCoordinator) any { return &s.ColdIntervalMillis }),
		row(Property{Name: "snapshot.update.records.per.snapshot", Type: TypeInt, Default: "500", Max: 500,
			Doc: "How many updates of a share-partition are written between two snapshots."},
			func(s *ShareCoordinator) any { return &s.UpdatesPerSnapshot }),
		row(Property{Name: "state.topic.min.isr", Type: TypeShort, Default: "2", Min: 1,
			Doc: "min.insync.replicas of __share_group_state."}, func(s *ShareCoordinator) any { return &s.TopicMinISR }),
		row(Property{Name: "state.topic.num.partitions", Type: TypeInt, Default: "50", Min: 1, Max: PartitionsPerRequestMax,
			Doc: "Partitions of __share_group_state."}, func(s *ShareCoordinator) any { return &s.TopicPartitions }),
		row(Property{Name: "state.topic.prune.interval.ms", Type: TypeInt, Default: "300000", Min: 1,
			Doc: "How often obsolete records are deleted from __share_group_state."}, func(s *ShareCoordinator) any { return &s.PruneIntervalMillis }),
		row(Property{Name: "state.topic.replication.factor", Type: TypeShort, Default: "3", Min: 1,
			Doc: "Replicas of __share_group_state."}, func(s *ShareCoordinator) any { return &s.TopicReplicationFactor }),
		row(Property{Name: "state.topic.segment.bytes", Type: TypeInt, Default: "104857600", Min: 1 << 20,
			Doc: "Segment size of __share_group_state; the minimum is that of any topic."},
			func(s *ShareCoordinator) any { return &s.TopicSegmentBytes }),
		row(Property{Name: "write.timeout.ms", Type: TypeInt, Default: "5000", Min: 1,
			Doc: "How long a write of share-partition state waits for its replicas before it fails."}, func(s *ShareCoordinator) any { return &s.WriteTimeoutMillis }),
	}
}
