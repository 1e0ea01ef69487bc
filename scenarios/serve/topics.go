package serve

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
)

type topicReply struct {
	Name       string           `json:"name"`
	Partitions []partitionReply `json:"partitions"`
}

type partitionReply struct {
	Partition int     `json:"partition"`
	Leader    int32   `json:"leader"`
	Replicas  []int32 `json:"replicas"`
	ISR       []int32 `json:"isr"`
}

func (s *Server) listTopics(r *request) error {
	return reply(r, map[string][]string{"topics": append([]string{}, s.cluster.TopicNames()...)})
}

func (s *Server) describeTopic(r *request) error { return s.replyTopic(r, r.PathValue("topic")) }

func (s *Server) replyTopic(r *request, name string) error {
	t, err := s.cluster.Topic(name)
	if err != nil {
		return err
	}
	out := topicReply{Name: t.Name}
	for i, p := range t.Partitions {
		out.Partitions = append(out.Partitions, partitionReply{i, p.Leader, p.Replicas, append([]int32{}, p.ISR...)})
	}
	return reply(r, out)
}

type topicBody struct {
	Name              string            `json:"name"`
	Partitions        *int              `json:"partitions"`
	ReplicationFactor *int              `json:"replication_factor"`
	Config            map[string]scalar `json:"config"`
}

func (s *Server) createTopic(r *request) error {
	const example = `{"name": "orders", "partitions": 3, "config": {"min.insync.replicas": 2}}`
	body, bodyErr := decode[topicBody](r, bodyBytesMax, example)
	limit, limitErr := r.timeout(live.DefaultSettle)
	if err := errors.Join(bodyErr, limitErr); err != nil {
		return err
	}
	if body.Name == "" {
		return errors.New("the topic has no name; write JSON such as " + example)
	}
	t := live.TopicSettings{Name: body.Name, Partitions: 1}
	if body.Partitions != nil {
		t.Partitions = *body.Partitions
	}
	if body.ReplicationFactor != nil {
		t.Config = append(t.Config, "replication.factor="+strconv.Itoa(*body.ReplicationFactor))
	}
	for _, name := range slices.Sorted(maps.Keys(body.Config)) {
		t.Config = append(t.Config, name+"="+string(body.Config[name]))
	}
	if err := s.cluster.CreateTopic(r.Context(), t, limit); err != nil {
		return err
	}
	return s.replyTopic(r, t.Name)
}

func (s *Server) deleteTopic(r *request) error {
	limit, err := r.timeout(live.DefaultSettle)
	if err == nil {
		err = s.cluster.DeleteTopic(r.Context(), r.PathValue("topic"), limit)
	}
	if err != nil {
		return err
	}
	return s.listTopics(r)
}

// jsonRecord has each key and value as text if it is UTF-8, and in base64 otherwise. Without either it is null.
type jsonRecord struct {
	Partition   *int32       `json:"partition"`
	Offset      int64        `json:"offset"`
	Timestamp   *int64       `json:"timestamp"` // in milliseconds
	Key         *string      `json:"key"`
	KeyBase64   []byte       `json:"key_base64,omitempty"`
	Value       *string      `json:"value"`
	ValueBase64 []byte       `json:"value_base64,omitempty"`
	Headers     []jsonHeader `json:"headers"`
}

type jsonHeader struct {
	Key         string  `json:"key"`
	Value       *string `json:"value"`
	ValueBase64 []byte  `json:"value_base64,omitempty"`
}

func encodeBytes(b []byte) (text *string, binary []byte) {
	if b == nil || !utf8.Valid(b) {
		return nil, b
	}
	return new(string(b)), nil
}

func decodeBytes(name string, text *string, binary []byte) ([]byte, error) {
	switch {
	case text == nil:
		return binary, nil
	case binary != nil:
		return nil, fmt.Errorf("it has both %[1]s and %[1]s_base64", name)
	}
	return []byte(*text), nil
}

func encodeRecord(r live.Record) jsonRecord {
	out := jsonRecord{Partition: &r.Partition, Offset: r.Offset, Timestamp: new(r.Timestamp.UnixMilli()), Headers: []jsonHeader{}}
	out.Key, out.KeyBase64 = encodeBytes(r.Key)
	out.Value, out.ValueBase64 = encodeBytes(r.Value)
	for _, h := range r.Headers {
		header := jsonHeader{Key: h.Key}
		header.Value, header.ValueBase64 = encodeBytes(h.Value)
		out.Headers = append(out.Headers, header)
	}
	return out
}

func (j *jsonRecord) decode() (r live.Record, err error) {
	r.Partition = live.AnyPartition
	if j.Partition != nil {
		r.Partition = *j.Partition
	}
	if j.Timestamp != nil {
		r.Timestamp = time.UnixMilli(*j.Timestamp)
	}
	if r.Key, err = decodeBytes("key", j.Key, j.KeyBase64); err != nil {
		return r, err
	}
	for _, h := range j.Headers {
		value, err := decodeBytes("value", h.Value, h.ValueBase64)
		if err != nil {
			return r, fmt.Errorf("header %q: %w", h.Key, err)
		}
		r.Headers = append(r.Headers, live.Header{Key: h.Key, Value: value})
	}
	r.Value, err = decodeBytes("value", j.Value, j.ValueBase64)
	return r, err
}

type recordsBody struct {
	Records []jsonRecord `json:"records"`
}

const (
	// postedBytesMax bounds the records of one request, and readBytesMax those of one response.
	postedBytesMax = 64 << 20
	readBytesMax   = 256 << 20
	// recordOverheadBytes is about what a record takes in JSON beside its contents.
	recordOverheadBytes = 100
)

func (s *Server) readRecords(r *request) (err error) {
	read := live.Read{Topic: r.PathValue("topic")}
	switch isolation := r.URL.Query().Get("isolation"); isolation {
	case "", "read_committed":
	case "read_uncommitted":
		read.Uncommitted = true
	default:
		return fmt.Errorf("isolation is read_committed or read_uncommitted; got %q", isolation)
	}
	if read.Limit, err = r.timeout(live.DefaultSettle); err != nil {
		return err
	}
	if err := s.awaitRecords(r, read); err != nil {
		return err
	}
	out, size := recordsBody{Records: []jsonRecord{}}, 0
	err = s.cluster.Records(r.Context(), read, func(record live.Record) error {
		size += recordOverheadBytes + len(record.Key) + len(record.Value)
		for _, h := range record.Headers {
			size += len(h.Key) + len(h.Value)
		}
		if size > readBytesMax {
			return fmt.Errorf("%s has more than %d MiB of records; read it with a consumer", read.Topic, readBytesMax>>20)
		}
		out.Records = append(out.Records, encodeRecord(record))
		return nil
	})
	if err != nil {
		return err
	}
	return reply(r, out)
}

// awaitRecords waits if the request has the parameter count.
func (s *Server) awaitRecords(r *request, read live.Read) error {
	if !r.URL.Query().Has("count") {
		if _, err := s.cluster.Topic(read.Topic); err != nil {
			return fmt.Errorf("%w\nIf your code is about to create the topic, use wait_for_records (waitForRecords in Java)", err)
		}
		return nil
	}
	count, err := strconv.Atoi(r.URL.Query().Get("count"))
	if err != nil || count < 0 {
		return fmt.Errorf("count is the number of records to wait for; got %q", r.URL.Query().Get("count"))
	}
	return s.cluster.WaitForRecords(r.Context(), read, count)
}

func (s *Server) produce(r *request) error {
	const example = `{"records": [{"key": "1", "value": "paid", "headers": [{"key": "trace", "value_base64": "AAE="}]}]}`
	body, bodyErr := decode[recordsBody](r, postedBytesMax, example)
	limit, err := r.timeout(live.DefaultSettle)
	if err := errors.Join(bodyErr, err); err != nil {
		return err
	}
	if body.Records == nil {
		return errors.New("the body has no records; write JSON such as " + example)
	}
	records := make([]live.Record, len(body.Records))
	for i := range records {
		if records[i], err = body.Records[i].decode(); err != nil {
			return fmt.Errorf("records[%d]: %w", i, err)
		}
	}
	stored, err := s.cluster.Produce(r.Context(), r.PathValue("topic"), records, limit)
	if err != nil {
		return err
	}
	for i, record := range stored {
		body.Records[i] = encodeRecord(record)
	}
	return reply(r, body)
}
