import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Reads orders, writes invoices and then commits, so a crash between the last two steps writes invoices twice. With
 * --fixed, both steps are one transaction.
 */
public class Invoicer {
    public static void main(String[] args) {
        boolean fixed = List.of(args).contains("--fixed");
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        Map<String, Object> reading = Map.of(
            "bootstrap.servers", brokers,
            "group.id", "invoicer",
            "group.instance.id", "invoicer-1", // a restart takes its partitions over at once
            "enable.auto.commit", false,
            "auto.offset.reset", "earliest",
            "isolation.level", "read_committed");
        Map<String, Object> writing = new HashMap<>(Map.of("bootstrap.servers", brokers));
        if (fixed) {
            writing.put("transactional.id", "invoicer-1");
        }
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            if (fixed) {
                producer.initTransactions();
            }
            consumer.subscribe(List.of("orders"));
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                if (orders.isEmpty()) {
                    continue;
                }
                if (fixed) {
                    producer.beginTransaction();
                }
                for (var order : orders) {
                    producer.send(new ProducerRecord<>("invoices", order.partition() + "-" + order.offset(), "invoice"));
                }
                if (fixed) {
                    producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                } else {
                    producer.flush();
                    consumer.commitSync(); // BUG: after a crash just before this, the invoices stay and the orders come again.
                }
            }
        }
    }
}
