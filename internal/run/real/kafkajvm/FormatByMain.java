import org.apache.kafka.common.utils.Exit;

/** Format for Kafka before 3.9, whose storage tool has only a main method that exits. */
public final class FormatByMain {
    private static final class Formatted extends RuntimeException {}

    public static void main(String[] args) {
        Exit.setExitProcedure((status, message) -> {
            if (status != 0) {
                System.exit(status);
            }
            throw new Formatted();
        });
        for (int i = 1; i < args.length; i++) {
            try {
                kafka.tools.StorageTool.main(new String[] {"format", "-t", args[0], "-c", args[i]});
            } catch (Formatted e) {
                // on to the next node
            }
        }
        System.exit(0);
    }
}
