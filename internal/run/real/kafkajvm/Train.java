import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Uses a cluster of one node, so that the JVM can list the classes that nodes need. Arguments: the class that formats, its lines for the
 * node, and the node's properties file.
 */
public final class Train {
    private static final String ADDRESS = "localhost:9092";

    public static void main(String[] args) throws ReflectiveOperationException {
        Class.forName(args[0]).getMethod("format", String.class).invoke(null, args[1]);
        new Thread(() -> kafka.Kafka.main(new String[] {args[2]})).start();
        Map<String, Object> writing = Map.of("bootstrap.servers", ADDRESS, "transactional.id", "train");
        try (var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("train", "value"));
            producer.commitTransaction();
        }
        Map<String, Object> reading = Map.of("bootstrap.servers", ADDRESS, "group.id", "train", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("train"));
            consumer.poll(Duration.ofMinutes(1));
            consumer.commitSync();
        }
        System.exit(0);
    }
}
