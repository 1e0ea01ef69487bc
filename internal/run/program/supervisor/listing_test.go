package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type positionList struct {
	all []string
}

func (l *positionList) Processed(topic string, partition int32, offset int64) {
	l.all = append(l.all, fmt.Sprint(topic, " ", partition, " ", offset))
}

func (l *positionList) Sent(topic string, value []byte) {
	l.all = append(l.all, topic+"="+string(value))
}

// Goal: a sent record's value is taken as it stands, and may be written in JSON.
func TestSentFile(t *testing.T) {
	var got positionList
	p, err := createListing(filepath.Join(t.TempDir(), "sent"), takeSent(&got))
	if err == nil {
		err = os.WriteFile(p.path,
			[]byte("\ufeffa one two \r\nb\t{\"id\": 1}\n\n"+`{"topic": "c", "value": "x\ny"}`+"\n"+`{"topic": "d", "value_base64": "AAE="}`+"\nword\n"), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	err = p.close(false)
	if !slices.Equal(got.all, []string{"a=one two ", `b={"id": 1}`, "c=x\ny", "d=\x00\x01"}) ||
		!strings.Contains(fmt.Sprint(err), `:6: "word" is not a record`) {
		t.Errorf("%q, %v", got.all, err)
	}
}

// Goal: positions are read as people print them, and what is none is reported with its line.
func TestPositionsFile(t *testing.T) {
	for _, x := range []struct {
		text   string
		killed bool
		want   []string
		err    string
	}{
		{text: "\ufefforders 3 17\r\n\norders-2/0/5\norders-v2-1@9\nmy.topic,1, 2\nt[4]@6\n('t', 1, 3)\nt-1-2\nt:0:1",
			want: []string{"orders 3 17", "orders-2 0 5", "orders-v2 1 9", "my.topic 1 2", "t 4 6", "t 1 3", "t 1 2", "t 0 1"}},
		{text: "t 0 1\nt 0 2", killed: true, want: []string{"t 0 1"}},
		{text: "t 0 1\n3 17\n", want: []string{"t 0 1"}, err: `:2: "3 17" is not a position`},
		{text: "t 0 -1\n", err: ":1:"},
		{text: strings.Repeat("x", 1<<16) + "\nt 0 1\n", want: []string{"t 0 1"}, err: ":1:"},
	} {
		var got positionList
		p, err := createListing(filepath.Join(t.TempDir(), "processed"), takePosition(&got))
		if err == nil {
			err = os.WriteFile(p.path, []byte(x.text), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
		err = p.close(x.killed)
		if !slices.Equal(got.all, x.want) || (err == nil) != (x.err == "") || err != nil && !strings.Contains(err.Error(), x.err) {
			t.Errorf("%.80q: %q, %v", x.text, got.all, err)
		}
	}
}
