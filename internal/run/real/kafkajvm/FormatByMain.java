import org.apache.kafka.common.utils.Exit;

/** Format for Kafka before 3.9, whose storage tool has only a main method that exits. */
public final class FormatByMain {
    private static final class Formatted extends RuntimeException {}

    public static void main(String[] nodes) {
        for (String node : nodes) {
            format(node);
        }
        System.exit(0);
    }

    public static void format(String node) {
        Exit.setExitProcedure((status, message) -> {
            if (status != 0) {
                System.exit(status);
            }
            throw new Formatted();
        });
        try {
            kafka.tools.StorageTool.main(node.split("\n"));
        } catch (Formatted e) {
            Exit.resetExitProcedure();
        }
    }
}
