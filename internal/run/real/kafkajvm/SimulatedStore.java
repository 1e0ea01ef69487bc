import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * The plugin of tiered storage for a Kafka inside a simulation. It keeps a segment as one object of the simulated store: the records,
 * and then each index behind its length. It retries nothing, so Kafka sees each failure of the store.
 */
public final class SimulatedStore implements RemoteStorageManager {
    // The numbers are those of StoreOpKind and StoreError in broker/edge.
    private static final int PUT = 1;
    private static final int GET = 2;
    private static final int DELETE = 3;
    private static final int NOT_FOUND = 4;

    private static final int READ_BYTES_MAX = 4 << 20;
    private static final int NO_INDEX = -1;

    @Override
    public void configure(Map<String, ?> properties) {}

    @Override
    public void close() {}

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
            throws RemoteStorageException {
        ByteArrayOutputStream tail = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(tail)) {
            for (IndexType type : IndexType.values()) {
                byte[] index = readIndex(data, type);
                out.writeInt(index == null ? NO_INDEX : index.length);
                out.write(index == null ? new byte[0] : index);
            }
        } catch (IOException e) {
            throw new RemoteStorageException(e);
        }
        call(PUT, segment, 0, segment.segmentSizeInBytes(), data.logSegment().toString(), tail.toByteArray());
        return Optional.empty();
    }

    private static byte[] readIndex(LogSegmentData data, IndexType type) throws IOException {
        return switch (type) {
            case OFFSET -> Files.readAllBytes(data.offsetIndex());
            case TIMESTAMP -> Files.readAllBytes(data.timeIndex());
            case PRODUCER_SNAPSHOT -> Files.readAllBytes(data.producerSnapshotIndex());
            case TRANSACTION -> data.transactionIndex().isPresent() ? Files.readAllBytes(data.transactionIndex().get()) : null;
            case LEADER_EPOCH -> {
                ByteBuffer epochs = data.leaderEpochIndex().duplicate();
                byte[] copy = new byte[epochs.remaining()];
                epochs.get(copy);
                yield copy;
            }
        };
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return fetchLogSegment(segment, start, segment.segmentSizeInBytes() - 1);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int last) throws RemoteStorageException {
        return new Download(segment, start, Math.min(last + 1L, segment.segmentSizeInBytes()));
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        ByteBuffer tail = ByteBuffer.wrap(get(segment, segment.segmentSizeInBytes(), Integer.MAX_VALUE));
        for (int skipped = 0; skipped < type.ordinal(); skipped++) {
            int length = Math.max(tail.getInt(), 0);
            tail.position(tail.position() + length);
        }
        int length = tail.getInt();
        if (length == NO_INDEX) {
            throw new RemoteResourceNotFoundException("the segment has no index of the type " + type);
        }
        return new ByteArrayInputStream(tail.array(), tail.position(), length);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        call(DELETE, segment, 0, 0, "", new byte[0]);
    }

    private static byte[] get(RemoteLogSegmentMetadata segment, long offset, long length) throws RemoteStorageException {
        return call(GET, segment, offset, length, "", new byte[0]);
    }

    /** Makes one request. store.go of package kafkanodes has the address, and is the other end. */
    private static byte[] call(int kind, RemoteLogSegmentMetadata segment, long offset, long length, String path, byte[] tail)
            throws RemoteStorageException {
        try (Socket socket = new Socket("10.3.0.1", 80)) {
            ByteArrayOutputStream request = new ByteArrayOutputStream();
            DataOutputStream fields = new DataOutputStream(request);
            fields.writeByte(kind);
            fields.writeUTF(segment.topicIdPartition().topicPartition() + "/" + segment.remoteLogSegmentId().id());
            fields.writeLong(offset);
            fields.writeLong(length);
            fields.writeUTF(path);
            fields.write(tail);
            ByteBuffer frame = ByteBuffer.allocate(4 + request.size()).putInt(request.size()).put(request.toByteArray());
            socket.getOutputStream().write(frame.array());

            DataInputStream response = new DataInputStream(socket.getInputStream());
            int error = response.readByte();
            byte[] body = new byte[response.readInt()];
            response.readFully(body);
            if (error == 0) {
                return body;
            }
            String text = new String(body, StandardCharsets.UTF_8);
            throw error == NOT_FOUND ? new RemoteResourceNotFoundException(text) : new RemoteStorageException(text);
        } catch (IOException e) {
            throw new RemoteStorageException(e);
        }
    }

    /** The records of a segment, which are fetched part by part. */
    private static final class Download extends InputStream {
        private final RemoteLogSegmentMetadata segment;
        private final long end;
        private long next;
        private InputStream part;

        Download(RemoteLogSegmentMetadata segment, long start, long end) throws RemoteStorageException {
            this.segment = segment;
            this.next = start;
            this.end = end;
            fetchPart();
        }

        private void fetchPart() throws RemoteStorageException {
            long length = Math.max(0, Math.min(end - next, READ_BYTES_MAX));
            part = new ByteArrayInputStream(get(segment, next, length));
            next += length;
        }

        private InputStream current() throws IOException {
            try {
                if (part.available() == 0 && next < end) {
                    fetchPart();
                }
            } catch (RemoteStorageException e) {
                throw new IOException(e);
            }
            return part;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return current().read(into, offset, length);
        }
    }
}
