# The names that the JMX exporter's example rules and Strimzi's rules give to the MBeans that simrun reads.
lowercaseOutputName: true
includeObjectNames:
  - kafka.server:type=BrokerTopicMetrics,*
  - kafka.server:type=ReplicaManager,name=PartitionCount
  - kafka.server:type=ReplicaManager,name=LeaderCount
  - kafka.controller:type=KafkaController,name=ActiveControllerCount
  - kafka.network:type=RequestMetrics,request=Produce,*
  - kafka.log:type=Log,*
rules:
  - pattern: 'name=RequestsPerSec, request=Produce, version=(\d+)><>Count'
    name: kafka_network_requestmetrics_requests_total
    type: COUNTER
    labels: { request: Produce, version: $1 }
  - pattern: 'name=TotalTimeMs, request=Produce><>50thPercentile'
    name: kafka_network_requestmetrics_totaltimems
    labels: { request: Produce, quantile: "0.50" }
  - pattern: 'type=BrokerTopicMetrics, name=(\w+)PerSec, topic=([^>]+)><>Count'
    name: kafka_server_brokertopicmetrics_$1_total
    type: COUNTER
    labels: { topic: $2 }
  - pattern: 'type=BrokerTopicMetrics, name=(\w+)PerSec><>Count'
    name: kafka_server_brokertopicmetrics_$1_total
    type: COUNTER
  - pattern: 'type=Log, name=(\w+), topic=([^,]+), partition=(\d+)><>Value'
    name: kafka_log_log_$1
    labels: { topic: $2, partition: $3 }
  - pattern: 'kafka\.(server|controller)<type=(\w+), name=(\w+Count)><>Value'
    name: kafka_$1_$2_$3
