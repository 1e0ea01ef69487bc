// Command driver calls sarama or franz-go for simrun. Package clientdriver describes the lines.
package main

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
)

// producer is a library's producer. send calls done once.
type producer interface {
	send(r *record, done func(offset int64, err error))
	flush() error
	begin() error
	end(commit bool) error
	close()
}

// consumer is a library's member of a group.
type consumer interface {
	subscribe(topics []string) error
	poll(c call, timeout time.Duration) error
	commit() error
	close()
}

type record struct {
	topic      string
	partition  int32
	offset     int64
	key, value []byte
	headers    [][2][]byte
}

type library struct {
	newProducer func(*settings) (producer, error)
	newConsumer func(*settings) (consumer, error)
}

var libraries = map[string]library{"sarama": {newSaramaProducer, newSaramaConsumer}, "franz-go": {newFranzProducer, newFranzConsumer}}

var debug = os.Getenv("SIMRUN_CLIENT_DEBUG") != ""

// callsMax is more than simrun has in flight for one client.
const callsMax = 1024

func main() {
	log.SetFlags(log.Ltime | log.Lmicroseconds)
	if len(os.Args) != 2 || libraries[os.Args[1]].newProducer == nil {
		log.Fatal("usage: driver sarama|franz-go")
	}
	if debug {
		sarama.Logger = log.Default()
	}
	queues := map[string]chan []string{}
	for in := bufio.NewReader(os.Stdin); ; {
		line, err := in.ReadString('\n')
		if err != nil {
			return // simrun has ended
		}
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		number := fields[1]
		if queues[number] == nil {
			queues[number] = make(chan []string, callsMax)
			go (&application{library: libraries[os.Args[1]]}).serve(queues[number])
		}
		queues[number] <- fields
		if fields[2] == "close" {
			close(queues[number])
			delete(queues, number)
		}
	}
}

// application takes the calls of one client in order.
type application struct {
	library
	producer producer
	consumer consumer
}

func (a *application) serve(queue <-chan []string) {
	for fields := range queue {
		c, verb, args := call(fields[0]), fields[2], fields[3:]
		if verb == "send" && a.producer != nil {
			a.producer.send(readRecord(args), func(offset int64, err error) { c.end(err, strconv.FormatInt(offset, 10)) })
			c.reply("queued")
		} else {
			c.end(a.run(c, verb, args))
		}
	}
}

func (a *application) run(c call, verb string, args []string) (err error) {
	switch {
	case verb == "producer":
		a.producer, err = a.newProducer(readSettings(args))
	case verb == "consumer":
		a.consumer, err = a.newConsumer(readSettings(args))
	case a.producer != nil:
		err = a.runProducer(verb)
	case a.consumer != nil:
		err = a.runConsumer(c, verb, args)
	default:
		err = errors.New("the client could not be made")
	}
	return err
}

func (a *application) runProducer(verb string) error {
	switch verb {
	case "init": // both libraries do it by themselves
		return nil
	case "begin":
		return a.producer.begin()
	case "commit", "abort":
		return a.producer.end(verb == "commit")
	case "flush":
		return a.producer.flush()
	case "close":
		a.producer.close()
		return nil
	}
	return fmt.Errorf("unknown verb %s", verb)
}

func (a *application) runConsumer(c call, verb string, args []string) error {
	switch verb {
	case "subscribe":
		return a.consumer.subscribe(args)
	case "poll":
		return a.consumer.poll(c, millis(args[0]))
	case "commitSync":
		return a.consumer.commit()
	case "close":
		a.consumer.close()
		return nil
	}
	return fmt.Errorf("unknown verb %s", verb)
}

// call is the number of a request.
type call string

func (c call) reply(fields ...string) {
	if _, err := os.Stdout.WriteString(string(c) + "\t" + strings.Join(fields, "\t") + "\n"); err != nil {
		log.Fatal(err)
	}
}

func (c call) end(err error, result ...string) {
	if err != nil {
		c.reply("error", className(err), encode([]byte(err.Error())))
	} else {
		c.reply(append([]string{"ok"}, result...)...)
	}
}

// className is the name of Kafka's error code, or else the text of the innermost error, which has no addresses or times.
func className(err error) string {
	if code, ok := errors.AsType[sarama.KError](err); ok {
		err = kerr.ErrorForCode(int16(code))
	}
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		return code.Message
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return strings.Join(strings.Fields(fmt.Sprint(err)), " ")
}

func (c call) deliver(r *record) {
	fields := []string{"record", r.topic, fmt.Sprint(r.partition), fmt.Sprint(r.offset), encode(r.key), encode(r.value)}
	for _, h := range r.headers {
		fields = append(fields, encode(h[0]), encode(h[1]))
	}
	c.reply(fields...)
}

func readRecord(args []string) *record {
	r := &record{topic: args[0], partition: int32(number(args[1])), key: decode(args[2]), value: decode(args[3])}
	for i := 4; i+1 < len(args); i += 2 {
		r.headers = append(r.headers, [2][]byte{decode(args[i]), decode(args[i+1])})
	}
	return r
}

// notices are the rebalances that the next poll reports.
type notices struct {
	mu      sync.Mutex
	replies [][]string
}

func (n *notices) add(fields ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.replies = append(n.replies, fields)
}

func (n *notices) moved(partitions map[string][]int32) {
	for topic, list := range partitions {
		for _, p := range list {
			n.add("moved", topic, fmt.Sprint(p))
		}
	}
}

func (n *notices) report(c call) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, fields := range n.replies {
		c.reply(fields...)
	}
	n.replies = nil
}

func encode(b []byte) string {
	if b == nil {
		return "-"
	}
	return base64.StdEncoding.EncodeToString(b)
}

func decode(field string) []byte {
	if field == "-" {
		return nil
	}
	b, err := base64.StdEncoding.DecodeString(field)
	if err != nil {
		log.Fatal(err)
	}
	return b
}
