package api

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// What each request asks of its sender's rights, once there is an authorizer. It
// is Kafka's own table. The transcripts "authorization", here, in
// broker/group and in broker/internal/txn, "rights" in broker/share and "security" in broker/controller show that it is so; a key
// that is added must say here what it needs, and there that it asks for it.
var access = map[kmsg.Key]string{
	kmsg.Produce:                      "WRITE topic; WRITE transactional id",
	kmsg.Fetch:                        "READ topic; as a replica CLUSTER_ACTION cluster",
	kmsg.ListOffsets:                  "DESCRIBE topic",
	kmsg.Metadata:                     "DESCRIBE topic; to create one CREATE cluster or topic",
	kmsg.OffsetCommit:                 "READ group, READ topic",
	kmsg.OffsetFetch:                  "DESCRIBE group, DESCRIBE topic",
	kmsg.FindCoordinator:              "DESCRIBE group or transactional id; for share-partitions CLUSTER_ACTION cluster",
	kmsg.JoinGroup:                    "READ group",
	kmsg.Heartbeat:                    "READ group",
	kmsg.LeaveGroup:                   "READ group",
	kmsg.SyncGroup:                    "READ group",
	kmsg.DescribeGroups:               "DESCRIBE group",
	kmsg.ListGroups:                   "DESCRIBE cluster, or DESCRIBE of each group",
	kmsg.SASLHandshake:                "nothing",
	kmsg.ApiVersions:                  "nothing",
	kmsg.CreateTopics:                 "CREATE cluster or topic; DESCRIBE_CONFIGS topic to see its configuration",
	kmsg.DeleteTopics:                 "DELETE cluster or topic",
	kmsg.DeleteRecords:                "DELETE topic",
	kmsg.InitProducerID:               "WRITE transactional id; without one IDEMPOTENT_WRITE cluster, or WRITE of any topic",
	kmsg.AddPartitionsToTxn:           "WRITE transactional id, WRITE topic; of brokers CLUSTER_ACTION cluster",
	kmsg.AddOffsetsToTxn:              "WRITE transactional id, READ group",
	kmsg.EndTxn:                       "WRITE transactional id",
	kmsg.WriteTxnMarkers:              "CLUSTER_ACTION or ALTER cluster",
	kmsg.OffsetForLeaderEpoch:         "DESCRIBE topic, or CLUSTER_ACTION cluster",
	kmsg.TxnOffsetCommit:              "WRITE transactional id, READ group, READ topic",
	kmsg.DescribeACLs:                 "DESCRIBE cluster",
	kmsg.CreateACLs:                   "ALTER cluster",
	kmsg.DeleteACLs:                   "ALTER cluster",
	kmsg.DescribeConfigs:              "DESCRIBE_CONFIGS topic, group or cluster",
	kmsg.AlterConfigs:                 "ALTER_CONFIGS topic, group or cluster",
	kmsg.AlterReplicaLogDirs:          "ALTER cluster",
	kmsg.DescribeLogDirs:              "DESCRIBE cluster",
	kmsg.SASLAuthenticate:             "nothing",
	kmsg.CreatePartitions:             "ALTER topic",
	kmsg.CreateDelegationToken:        "nothing; for somebody else CREATE_TOKENS user",
	kmsg.RenewDelegationToken:         "to be its owner, or one of its renewers",
	kmsg.ExpireDelegationToken:        "to be its owner, or one of its renewers",
	kmsg.DescribeDelegationToken:      "to be its owner, requester or renewer; DESCRIBE delegation token or DESCRIBE_TOKENS user",
	kmsg.DeleteGroups:                 "DELETE group",
	kmsg.ElectLeaders:                 "ALTER cluster",
	kmsg.IncrementalAlterConfigs:      "ALTER_CONFIGS topic, group or cluster",
	kmsg.AlterPartitionAssignments:    "ALTER cluster",
	kmsg.ListPartitionReassignments:   "DESCRIBE cluster",
	kmsg.OffsetDelete:                 "DELETE group, READ topic",
	kmsg.DescribeClientQuotas:         "DESCRIBE_CONFIGS cluster",
	kmsg.AlterClientQuotas:            "ALTER_CONFIGS cluster",
	kmsg.DescribeUserSCRAMCredentials: "DESCRIBE cluster",
	kmsg.AlterUserSCRAMCredentials:    "ALTER cluster",
	kmsg.DescribeQuorum:               "DESCRIBE cluster",
	kmsg.UpdateFeatures:               "ALTER cluster",
	kmsg.DescribeCluster:              "nothing; DESCRIBE cluster to see one's own rights",
	kmsg.DescribeProducers:            "READ topic",
	kmsg.UnregisterBroker:             "ALTER cluster",
	kmsg.AddRaftVoter:                 "ALTER cluster",
	kmsg.RemoveRaftVoter:              "ALTER cluster",
	kmsg.DescribeTransactions:         "DESCRIBE transactional id; DESCRIBE topic to see its partitions",
	kmsg.ListTransactions:             "DESCRIBE transactional id",
	kmsg.ConsumerGroupHeartbeat:       "READ group, DESCRIBE of each topic that is subscribed to by name",
	kmsg.ConsumerGroupDescribe:        "DESCRIBE group; DESCRIBE topic to see its members",
	kmsg.ShareGroupHeartbeat:          "READ group, DESCRIBE of each topic that is subscribed to",
	kmsg.ShareGroupDescribe:           "DESCRIBE group; DESCRIBE topic to see its members",
	kmsg.StreamsGroupHeartbeat:        "READ group, DESCRIBE of each topic of the topology; CREATE cluster or topic for those that are missing",
	kmsg.StreamsGroupDescribe:         "DESCRIBE group, DESCRIBE of each topic of the topology",
	kmsg.DescribeShareGroupOffsets:    "DESCRIBE group, DESCRIBE topic",
	kmsg.AlterShareGroupOffsets:       "READ group, READ topic",
	kmsg.DeleteShareGroupOffsets:      "DELETE group, READ topic",
	kmsg.ListConfigResources:          "DESCRIBE_CONFIGS cluster",
	kmsg.DescribeTopicPartitions:      "DESCRIBE topic",
	kmsg.ShareFetch:                   "READ group, READ topic",
	kmsg.ShareAcknowledge:             "READ group, READ topic",
	kmsg.InitializeShareGroupState:    "CLUSTER_ACTION cluster",
	kmsg.ReadShareGroupState:          "CLUSTER_ACTION cluster",
	kmsg.WriteShareGroupState:         "CLUSTER_ACTION cluster",
	kmsg.DeleteShareGroupState:        "CLUSTER_ACTION cluster",
	kmsg.ReadShareGroupStateSummary:   "CLUSTER_ACTION cluster",
}

func TestEveryKeySaysWhatItNeeds(t *testing.T) {
	for _, k := range Keys() {
		if access[k.Key] == "" {
			t.Errorf("%s (%d) is served, and nothing says what right it needs", k.Key.Name(), k.Key)
		}
	}
}
