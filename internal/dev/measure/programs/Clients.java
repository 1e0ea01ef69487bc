import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Runs Kafka's Java clients for the command measure. The type clientCommand in client_process.go describes the lines. */
public final class Clients {
    record Command(String verb, String broker, String topic, int partitions, int rate, int burst, int bytes, int linger, boolean keyed) { }

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Recorder latencies = new Recorder(3);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    public static void main(String[] args) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        Clients clients = new Clients();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println("reply " + JSON.writeValueAsString(clients.run(JSON.readValue(line, Command.class))));
        }
        System.exit(0);
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private Map<String, Long> run(Command command) throws IOException, InterruptedException {
        switch (command.verb()) {
            case "produce" -> produce(command);
            case "consume" -> consume(command);
            case "stop" -> stop();
            case "echo" -> {
                return Map.of("port", echo());
            }
            case "latency" -> {
                Histogram h = latencies.getIntervalHistogram();
                return Map.of("records", h.getTotalCount(), "p50", h.getValueAtPercentile(50), "p99", h.getValueAtPercentile(99));
            }
            default -> throw new IOException("unknown command " + command.verb());
        }
        return Map.of();
    }

    private void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        threads.add(thread);
        thread.start();
    }

    private void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        threads.clear();
        stopping = false;
    }

    private void produce(Command command) {
        Map<String, Object> config = Map.of("bootstrap.servers", command.broker(), "linger.ms", command.linger());
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        Random random = new Random(1);
        byte[] value = new byte[command.bytes()];
        random.nextBytes(value);
        for (int partition = 0; partition < command.partitions(); partition++) { // the producer keeps a queue for each that it has used
            producer.send(new ProducerRecord<>(command.topic(), partition, null, value));
        }
        producer.flush();
        start("application", () -> {
            try (producer) {
                for (long due = System.nanoTime(); !stopping; due += 1_000_000_000L / command.rate()) {
                    while (due - System.nanoTime() > 0) {
                        LockSupport.parkNanos(due - System.nanoTime());
                    }
                    for (int i = 0; i < command.burst(); i++) {
                        byte[] key = command.keyed() ? Integer.toString(random.nextInt()).getBytes(StandardCharsets.UTF_8) : null;
                        Integer partition = command.keyed() ? null : i % command.partitions();
                        send(producer, new ProducerRecord<>(command.topic(), partition, key, value));
                    }
                }
            }
        });
    }

    private void send(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record) {
        long called = System.nanoTime();
        producer.send(record, (metadata, error) -> {
            if (error != null) {
                fail(error);
            }
            latencies.recordValue(System.nanoTime() - called);
        });
    }

    private void consume(Command command) {
        // With the classic protocol, the thread that polls also does the network's work.
        Map<String, Object> config = Map.of("bootstrap.servers", command.broker(), "group.protocol", "classic");
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        List<TopicPartition> all = IntStream.range(0, command.partitions()).mapToObj(p -> new TopicPartition(command.topic(), p)).toList();
        consumer.assign(all);
        all.forEach(consumer::position);
        start("poller", () -> {
            while (!stopping) {
                consumer.poll(Duration.ofMillis(100));
            }
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        });
    }

    /** Returns the port on which one connection gets its bytes back. */
    private long echo() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        int port = server.getLocalPort();
        start("echo", () -> {
            try (server; Socket socket = server.accept()) {
                socket.setTcpNoDelay(true);
                socket.getInputStream().transferTo(socket.getOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return port;
    }
}
