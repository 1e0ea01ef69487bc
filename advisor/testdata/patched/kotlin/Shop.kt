import org.apache.kafka.clients.producer.KafkaProducer
import org.apache.kafka.common.serialization.StringSerializer

fun main() = KafkaProducer<String, String>(
    mapOf(
        "bootstrap.servers" to "127.0.0.1:1",
    ),
    StringSerializer(),
    StringSerializer(),
).close()
