# The names that the rules of Bitnami's chart give to the MBeans that simrun reads.
lowercaseOutputName: true
includeObjectNames:
  - kafka.server:type=BrokerTopicMetrics,*
  - kafka.server:type=ReplicaManager,name=PartitionCount
  - kafka.server:type=ReplicaManager,name=LeaderCount
  - kafka.controller:type=KafkaController,name=ActiveControllerCount
  - kafka.network:type=RequestMetrics,request=Produce,*
  - kafka.log:type=Log,*
rules:
  - pattern: 'name=RequestsPerSec, request=([^>]+)><>Count'
    name: kafka_network_requestmetrics_requestspersec_count
    labels: { request: $1 }
  - pattern: 'type=BrokerTopicMetrics, name=(\w+), topic=([^>]+)><>Count'
    name: kafka_server_brokertopicmetrics_$1_count
    labels: { topic: $2 }
  - pattern: 'type=BrokerTopicMetrics, name=(\w+)><>Count'
    name: kafka_server_brokertopicmetrics_total_$1_count
  - pattern: 'type=Log, name=(\w+), topic=([^,]+), partition=(\d+)><>Value'
    name: kafka_log_log_$1
    labels: { topic: $2, partition: $3 }
  - pattern: 'type=ReplicaManager, name=(\w+)><>Value'
    name: kafka_server_replicamanager_total_$1_value
  - pattern: 'type=KafkaController, name=(\w+)><>Value'
    name: kafka_controller_kafkacontroller_$1_value
