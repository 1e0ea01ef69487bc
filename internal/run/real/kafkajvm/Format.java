/** Runs kafka-storage format for several nodes in one JVM. Arguments: the cluster id, then each node's properties file. */
public final class Format {
    public static void main(String[] args) {
        for (int i = 1; i < args.length; i++) {
            int status = kafka.tools.StorageTool.execute(new String[] {"format", "-t", args[0], "-c", args[i]}, System.out);
            if (status != 0) {
                System.exit(status);
            }
        }
        System.exit(0);
    }
}
