// The library checks its settings in connect, before it looks for a broker. An error until then ends the program with status 1.
const { Kafka } = require('@confluentinc/kafka-javascript').KafkaJS

const kafka = new Kafka({ kafkaJS: { brokers: ['127.0.0.1:1'] } })
kafka.producer({ kafkaJS: { acks: 1 } }).connect()
kafka.producer().connect()
kafka.consumer({ kafkaJS: { groupId: 'billing' } }).connect()
setTimeout(() => process.exit(0), 2000)
