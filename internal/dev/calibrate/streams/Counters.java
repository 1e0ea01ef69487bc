import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts records by key. The arguments are a broker, a state directory, and NAME,PROPERTY=VALUE,... for each application. */
public class Counters {
    public static void main(String[] args) {
        for (int i = 2; i < args.length; i++) {
            String[] words = args[i].split("[,=]");
            String name = words[0];
            var config = new Properties();
            config.putAll(Map.of("bootstrap.servers", args[0], "state.dir", args[1], "application.id", name));
            for (int k = 1; k < words.length; k += 2) {
                config.put(words[k], words[k + 1]);
            }
            var builder = new StreamsBuilder();
            builder.stream(name, Consumed.with(Serdes.String(), Serdes.String()))
                .peek((key, value) -> System.out.println("processed " + name))
                .groupByKey()
                .count(Materialized.as("counts"));
            var streams = new KafkaStreams(builder.build(), config);
            streams.setUncaughtExceptionHandler(error -> {
                System.out.println("failed " + name + " " + error);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT; // the default
            });
            streams.start();
        }
    }
}
