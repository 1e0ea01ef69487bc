/** Runs kafka-storage format for several nodes in one JVM. Each argument has the lines of one node's arguments. */
public final class Format {
    public static void main(String[] nodes) {
        for (String node : nodes) {
            format(node);
        }
        System.exit(0);
    }

    public static void format(String node) {
        int status = kafka.tools.StorageTool.execute(node.split("\n"), System.out);
        if (status != 0) {
            System.exit(status);
        }
    }
}
