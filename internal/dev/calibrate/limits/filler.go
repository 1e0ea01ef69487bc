package limits

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"hash/crc32"
	"io"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// requestTimeout is that of the Java clients. A broker that does not respond within it has failed.
const requestTimeout = 30 * time.Second

// filler leaves on a broker what leaked clients would. It writes its own frames, because a library retries and reconnects.
type filler struct {
	*harness.Broker
	conns     []net.Conn // the first one carries the writes and the fetches
	producers int64
	rolls     int64
}

func (f *filler) close() {
	for _, conn := range f.conns {
		_ = conn.Close() // the broker is killed next
	}
	f.Close()
}

// exchange sends a request whose response has a header without tags.
func exchange(conn net.Conn, request kmsg.Request, response kmsg.Response) error {
	if err := conn.SetDeadline(time.Now().Add(requestTimeout)); err != nil {
		return err
	}
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("leak")).AppendRequest(nil, request, 1)); err != nil {
		return err
	}
	var header [8]byte // the length and the correlation id
	if _, err := io.ReadFull(conn, header[:]); err != nil {
		return err
	}
	body := make([]byte, binary.BigEndian.Uint32(header[:])-4)
	if _, err := io.ReadFull(conn, body); err != nil {
		return err
	}
	response.SetVersion(request.GetVersion())
	return response.ReadFrom(body)
}

// connect opens a connection, and waits until the broker serves it.
func (f *filler) connect(secure bool) error {
	address := f.Plain
	if secure {
		address = f.Secure
	}
	conn, err := net.DialTimeout("tcp", address, requestTimeout)
	if err != nil {
		return err
	}
	if secure {
		conn = tls.Client(conn, f.TLS)
	}
	f.conns = append(f.conns, conn)
	request := kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareName: "leak", ClientSoftwareVersion: "1"}
	return exchange(conn, &request, new(kmsg.ApiVersionsResponse))
}

// batchOf is a producer's first batch, with one empty record.
func batchOf(producerID int64, at time.Time) []byte {
	const lengthAt, checksumAt = 8, 17
	batch := kmsg.RecordBatch{
		Magic: 2, FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli(), ProducerID: producerID,
		NumRecords: 1, Records: (&kmsg.Record{Length: 6}).AppendTo(nil),
	}
	b := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(b[lengthAt:], uint32(len(b)-lengthAt-4))
	binary.BigEndian.PutUint32(b[checksumAt:], crc32.Checksum(b[checksumAt+4:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

func (f *filler) produce(topic string, partitions int, nextBatch func() []byte) error {
	t := kmsg.ProduceRequestTopic{Topic: topic}
	for p := range int32(partitions) {
		t.Partitions = append(t.Partitions, kmsg.ProduceRequestTopicPartition{Partition: p, Records: nextBatch()})
	}
	request := kmsg.ProduceRequest{Version: 8, Acks: -1, TimeoutMillis: 30_000, Topics: []kmsg.ProduceRequestTopic{t}}
	var response kmsg.ProduceResponse
	if err := exchange(f.conns[0], &request, &response); err != nil {
		return err
	}
	for _, p := range response.Topics[0].Partitions {
		if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
			return err
		}
	}
	return nil
}

// addProducers writes to each partition with a new producer id.
func (f *filler) addProducers(topic string, partitions int) error {
	return f.produce(topic, partitions, func() []byte {
		f.producers++
		return batchOf(f.producers, time.Now())
	})
}

const rollingTopic = "rolling"

// prepare creates the topic for rollSegment, and writes its first record.
func (f *filler) prepare(ctx context.Context) error {
	if err := f.CreateTopic(ctx, rollingTopic, 1, map[string]*string{"segment.ms": new("1")}); err != nil {
		return err
	}
	if err := f.connect(false); err != nil {
		return err
	}
	return f.rollSegment()
}

// rollSegment writes a record that is more than segment.ms newer than the last.
func (f *filler) rollSegment() error {
	f.rolls++
	return f.produce(rollingTopic, 1, func() []byte { return batchOf(-1, time.Now().Add(time.Duration(f.rolls)*10*time.Millisecond)) })
}

func (f *filler) openFetchSession(topic string, partitions int) error {
	t := kmsg.FetchRequestTopic{Topic: topic}
	for p := range int32(partitions) {
		t.Partitions = append(t.Partitions, kmsg.FetchRequestTopicPartition{Partition: p, CurrentLeaderEpoch: -1, PartitionMaxBytes: 1})
	}
	request := kmsg.FetchRequest{Version: 11, ReplicaID: -1, MaxBytes: 1, Topics: []kmsg.FetchRequestTopic{t}}
	var response kmsg.FetchResponse
	if err := exchange(f.conns[0], &request, &response); err != nil {
		return err
	}
	if response.SessionID == 0 {
		return kerr.FetchSessionIDNotFound
	}
	return nil
}
