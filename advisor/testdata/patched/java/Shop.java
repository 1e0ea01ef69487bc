import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Makes a producer and a consumer, and fails if the library refuses their settings. */
final class Shop {
    public static void main(String[] arguments) {
        Properties writing = new Properties();
        writing.setProperty(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:1");
        new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer()).close();
        Properties reading = new Properties();
        reading.setProperty(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:1");
        reading.setProperty(ConsumerConfig.GROUP_ID_CONFIG, "billing");
        new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer()).close();
    }
}
