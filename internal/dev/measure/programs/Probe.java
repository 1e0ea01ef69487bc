import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Reads a broker's counters from inside its JVM. It is a metrics reporter only so that the broker loads it.
 * Each connection to the Unix socket of the property probe.socket sends one command, and receives the counters as JSON.
 */
public final class Probe implements MetricsReporter {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Keeps the threads that have ended, so that the sum never falls. */
    private static final Map<Long, Long> ALLOCATED_BY_THREAD = new HashMap<>();

    static {
        Thread thread = new Thread(Probe::serve, "probe");
        thread.setDaemon(true);
        thread.start();
    }

    private static void serve() {
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(System.getProperty("probe.socket")));
            while (true) {
                try (SocketChannel connection = server.accept()) {
                    run(new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8)).readLine());
                    connection.write(ByteBuffer.wrap(JSON.writeValueAsBytes(counters())));
                }
            }
        } catch (IOException | JMException | ReflectiveOperationException e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(String command) throws IOException, ReflectiveOperationException {
        switch (command) {
            case "count" -> { }
            case "collect" -> System.gc();
            case "start-request-log" -> setRequestLogLevel(LocationAwareLogger.DEBUG_INT);
            case "stop-request-log" -> setRequestLogLevel(LocationAwareLogger.INFO_INT);
            default -> throw new IOException("unknown command " + command);
        }
    }

    /** slf4j-simple has no method that changes a level. */
    private static void setRequestLogLevel(int level) throws ReflectiveOperationException {
        Logger logger = LoggerFactory.getLogger("kafka.request.logger");
        Field field = logger.getClass().getDeclaredField("currentLogLevel");
        field.setAccessible(true);
        field.setInt(logger, level);
    }

    private static Map<String, Long> counters() throws JMException {
        String requests = "kafka.network:type=RequestMetrics,name=TotalTimeMs,request=";
        String topics = "kafka.server:type=BrokerTopicMetrics,name=";
        return Map.of(
            "allocated", allocated(),
            "produces", count(requests + "Produce"),
            "consumer_fetches", count(requests + "FetchConsumer"),
            "follower_fetches", count(requests + "FetchFollower"),
            "appends", count(topics + "TotalProduceRequestsPerSec"),
            "records", count(topics + "MessagesInPerSec"),
            "bytes_in", count(topics + "BytesInPerSec"),
            "bytes_out", count(topics + "BytesOutPerSec"));
    }

    private static long count(String name) throws JMException {
        return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName(name), "Count");
    }

    private static long allocated() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        for (int i = 0; i < ids.length; i++) {
            ALLOCATED_BY_THREAD.merge(ids[i], Math.max(bytes[i], 0), Math::max);
        }
        return ALLOCATED_BY_THREAD.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void configure(Map<String, ?> configs) { }

    @Override
    public void init(List<KafkaMetric> metrics) { }

    @Override
    public void metricChange(KafkaMetric metric) { }

    @Override
    public void metricRemoval(KafkaMetric metric) { }

    @Override
    public void close() { }
}
