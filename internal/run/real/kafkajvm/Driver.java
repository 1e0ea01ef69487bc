import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Calls KafkaProducer and KafkaConsumer for simrun. It decides nothing and never retries:
 * each line of standard input is one call of the Java API. Package clientdriver describes the lines.
 */
public final class Driver {
    private static final PrintStream OUT = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);

    public static void main(String[] args) throws IOException {
        System.setOut(System.err); // a logger must not write between the replies
        Map<String, Client> clients = new HashMap<>();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            String[] fields = line.split("\t", -1);
            Client client = clients.computeIfAbsent(fields[1], name -> new Client());
            client.thread.execute(() -> client.call(fields[0], fields[2], Arrays.copyOfRange(fields, 3, fields.length)));
            if (fields[2].equals("close")) {
                clients.remove(fields[1]).thread.shutdown();
            }
        }
        Runtime.getRuntime().halt(0); // simrun has ended
    }

    /** One producer or consumer with its application thread. */
    private static final class Client {
        final ExecutorService thread = Executors.newSingleThreadExecutor();
        private KafkaProducer<byte[], byte[]> producer;
        private KafkaConsumer<byte[], byte[]> consumer;
        private String current; // the call during which the rebalance listener runs

        void call(String id, String verb, String[] args) {
            current = id;
            try {
                switch (verb) {
                    case "producer" -> producer = new KafkaProducer<>(properties(args), new ByteArraySerializer(), new ByteArraySerializer());
                    case "init" -> producer.initTransactions();
                    case "begin" -> producer.beginTransaction();
                    case "commit" -> producer.commitTransaction();
                    case "abort" -> producer.abortTransaction();
                    case "flush" -> producer.flush();
                    case "send" -> {
                        send(id, args);
                        return; // the callback ends the call
                    }
                    case "consumer" -> consumer = new KafkaConsumer<>(properties(args), new ByteArrayDeserializer(), new ByteArrayDeserializer());
                    case "subscribe" -> subscribe(args);
                    case "poll" -> poll(id, Duration.ofMillis(Long.parseLong(args[0])));
                    case "commitSync" -> consumer.commitSync();
                    case "close" -> close();
                    default -> throw new IllegalArgumentException("unknown verb " + verb);
                }
                reply(id, "ok");
            } catch (RuntimeException e) {
                fail(id, e);
            }
        }

        private void send(String id, String[] args) {
            var record = new ProducerRecord<>(args[0], Integer.valueOf(args[1]), decode(args[2]), decode(args[3]));
            for (int i = 4; i < args.length; i += 2) {
                record.headers().add(text(args[i]), decode(args[i + 1]));
            }
            producer.send(record, (metadata, e) -> {
                if (e == null) {
                    reply(id, "ok", metadata.offset());
                } else {
                    fail(id, e);
                }
            });
            reply(id, "queued");
        }

        private void subscribe(String[] topics) {
            consumer.subscribe(List.of(topics), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    onPartitionsRevoked(partitions);
                    reply(current, "generation", consumer.groupMetadata().generationId());
                }

                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    partitions.forEach(p -> reply(current, "moved", p.topic(), p.partition()));
                }
            });
        }

        private void poll(String id, Duration timeout) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
            for (ConsumerRecord<byte[], byte[]> r : records) {
                List<Object> fields = new ArrayList<>(List.of(id, "record", r.topic(), r.partition(), r.offset(), encode(r.key()), encode(r.value())));
                for (Header h : r.headers()) {
                    fields.add(encode(h.key().getBytes(StandardCharsets.UTF_8)));
                    fields.add(encode(h.value()));
                }
                reply(fields.toArray());
            }
            nextOffsets(records).forEach((p, next) -> reply(id, "position", p.topic(), p.partition(), next.offset()));
        }

        private void close() {
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
            if (consumer != null) {
                consumer.close();
            }
        }
    }

    /** Clients before 4.0 lack this method (KIP-1094). */
    @SuppressWarnings("unchecked")
    private static Map<TopicPartition, OffsetAndMetadata> nextOffsets(ConsumerRecords<byte[], byte[]> records) {
        try {
            return (Map<TopicPartition, OffsetAndMetadata>) ConsumerRecords.class.getMethod("nextOffsets").invoke(records);
        } catch (ReflectiveOperationException e) {
            return Map.of();
        }
    }

    private static Properties properties(String[] args) {
        Properties properties = new Properties();
        for (int i = 0; i < args.length; i += 2) {
            properties.setProperty(text(args[i]), text(args[i + 1]));
        }
        return properties;
    }

    private static void fail(String id, Exception e) {
        reply(id, "error", e.getClass().getSimpleName(), encode(String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8)));
    }

    private static void reply(Object... fields) {
        StringBuilder line = new StringBuilder();
        for (Object field : fields) {
            line.append(field).append('\t');
        }
        line.setCharAt(line.length() - 1, '\n');
        byte[] bytes = line.toString().getBytes(StandardCharsets.UTF_8);
        OUT.write(bytes, 0, bytes.length);
    }

    private static String encode(byte[] bytes) {
        return bytes == null ? "-" : Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] decode(String field) {
        return field.equals("-") ? null : Base64.getDecoder().decode(field);
    }

    private static String text(String field) {
        return new String(decode(field), StandardCharsets.UTF_8);
    }
}
