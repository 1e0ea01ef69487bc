package traffic

import (
	"bytes"
	"compress/gzip"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func readBytes(data []byte) (*Trace, error) { return read(bytes.NewReader(data), int64(len(data))) }

func all(t *Trace) (records []Record, err error) {
	c := t.Cursor()
	for r, ok := c.Next(); ok; r, ok = c.Next() {
		records = append(records, r)
	}
	return records, c.Err()
}

const table = "timestamp,topic,partition,key,size\n1700000000000,orders,0,k1,1024\n1700000000250,audit,3,,40\n1700000001000,orders,,k1,-1\n"

func encoded(t testing.TB) []byte {
	trace, err := readBytes([]byte(table))
	var b bytes.Buffer
	if err = errors.Join(err, trace.Encode(&b)); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Goal: every format gives the same records.
func TestFormats(t *testing.T) {
	const start = 1700000000000
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write([]byte(table)); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"plain": table, "binary": string(encoded(t)), "gzip": zipped.String(), "no header": table[strings.Index(table, "\n")+1:],
		"UTF-16": "\xff\xfe" + strings.Join(strings.Split(table, ""), "\x00") + "\x00",
		"spreadsheet": "\ufeffTraffic export;;\r\r\"Size (bytes)\";Topic;Key Hash;Partition;Time;note\r1.024;orders;k1;0;1700000000,0;\r;;;;;\r" +
			"-1;orders;k1;NULL;1700000001;\"a;b\"\r40;audit;;3;1700000000,25",
		"dates": "time\ttopic\tpartition\tkey\tsize\n2023-11-14T22:13:20Z\torders\t0\tk1\t1024\n2023-11-14 23:13:20.250+01:00\taudit\t3\t\t40\n2023-11-14 22:13:21\torders\t-1\tk1\t-1\n",
		"JSON Lines": "```json\n// exported\n" + `{"timestamp": 1700000000000, "topic": "orders", "partition": "0", "keyHash": "k1", "size": 1024}` + "\n" +
			`{"topic":"audit","partition":3,"ts":1700000000250,"key":null,"payload":"` + strings.Repeat("x", 40) + `"}` + "\n\n" +
			`{"ts":1700000001000,"topic":"orders","key":"k1","size":null}`,
	} {
		trace, err := readBytes([]byte(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got, err := all(trace)
		key := got[0].Key
		want := []Record{{start, 0, 1024, key, 0, true}, {start + 250, 3, 40, 0, 1, false}, {start + 1000, AnyPartition, Tombstone, key, 0, true}}
		if diff := cmp.Diff(want, got); diff != "" || err != nil || trace.Topics[1] != (Topic{"audit", 1, 1, 40, 4, 40}) || trace.LengthMillis != 1500 {
			t.Errorf("%s: %v, %+v (-want +got):\n%s", name, err, trace.Topics, diff)
		}
	}
}

// Goal: a text that is malformed or ambiguous gets an error with its line.
func TestTextErrors(t *testing.T) {
	for text, want := range map[string]string{
		table + "1700000002000,ord":            "line 5: the line has 2 columns",
		table + "1700000002000,orders,0,k,":    `line 5: size ""`,
		table + "17000000020,orders,0,k,1":     "line 5: timestamp \"17000000020\": it has more or fewer digits",
		table + "1700000002000,,0,k,1":         "line 5: either all records have a topic",
		table + "1700000002000,a,0,k,\"1":      "line 5: a quote",
		table + "1700000002000,a,70000,k,1":    "line 5: partition 70000 is not from",
		"ts,size\n1.7E+12,1":                   "line 2: timestamp \"1.7E+12\": a spreadsheet has rounded it",
		"ts,size\n0,1\n0.5,1":                  "line 3: timestamp \"0.5\": it may be seconds or milliseconds",
		"ts,size\n01/02/2024 10:00:00,1":       "year first",
		"ts,size\nNaN,1":                       "line 2",
		"topic,size\na,1":                      `line 1: a trace needs "timestamp"`,
		"{\"ts\":1,\"size\":1}\n{\"ts\":2,\"s": "line 2: each line must be one complete JSON object",
		"hello\nworld":                         "line 1: not a trace",
		"ts,size\n":                            "no records",
		"WTTRACE\x02":                          "byte 7: the trace has format version 2",
	} {
		if _, err := readBytes([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// Goal: no cut and no flipped byte of a binary trace goes unnoticed, and the error has its position.
func TestDamage(t *testing.T) {
	whole := encoded(t)
	for at := 1; at < len(whole); at++ {
		_, err := readBytes(whole[:at])
		if e, ok := errors.AsType[*Error](err); !ok || *e != (Error{Offset: int64(at), Problem: truncated}) {
			t.Errorf("cut at %d: %v", at, err)
		}
		flipped := slices.Clone(whole)
		flipped[at] ^= 0x10
		if _, err := readBytes(flipped); err == nil {
			t.Errorf("a flip at %d is accepted", at)
		}
	}
}

// Goal: records come back in the order of time, and otherwise of adding, however many runs they are sorted in.
func TestSortsInBoundedMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := Builder{memoryMax: rapid.IntRange(1, 20).Draw(t, "memory")}
		var want []Record
		for i, millis := range rapid.SliceOfN(rapid.Int64Range(0, 30), 1, 100).Draw(t, "times") {
			want = append(want, Record{Millis: millis, Size: int32(i)})
			if err := b.Add("t", want[i]); err != nil {
				t.Fatal(err)
			}
		}
		slices.SortStableFunc(want, func(a, b Record) int { return int(a.Millis - b.Millis) })
		got, err := all(b.Trace())
		if err = errors.Join(err, b.trace.Close()); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%v: %v, want %v", err, got, want)
		}
	})
}

// Goal: no input makes the parsers panic, and what they accept can be encoded and read again.
func FuzzRead(f *testing.F) {
	f.Add([]byte(table))
	f.Add(encoded(f))
	f.Add([]byte(`{"ts":"2024-01-01T00:00:00Z","key":1,"payload":"x"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		trace, err := readBytes(data)
		if err != nil {
			return
		}
		var b bytes.Buffer
		if err := trace.Encode(&b); err != nil {
			t.Fatal(err)
		}
		again, err := readBytes(b.Bytes())
		if err != nil || again.Records != trace.Records || !slices.Equal(again.Topics, trace.Topics) {
			t.Fatalf("%v: %+v, want %+v", err, again, trace)
		}
	})
}
