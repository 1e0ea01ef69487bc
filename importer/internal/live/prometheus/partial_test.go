package prometheus

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/dev/promtest"
)

// Goal: one partial response makes a gap of the capacity drills, and the query engine's remarks make none.
func TestPartialResponses(t *testing.T) {
	const remark = `"PromQL info: metric might not be a counter, name does not end in _total/_sum/_count/_bucket: \"x\""`
	recorded := promtest.Serve(t, "../../../testdata/prometheus/OfOtherNames.json.gz", nil)
	end := time.Date(2025, 3, 17, 0, 0, 0, 0, time.UTC)
	for field, wantGap := range map[string]bool{
		`"isPartial":true`:                             true,
		`"isPartial":false`:                            false,
		`"infos":["anything"]`:                         false,
		`"warnings":[` + remark + `]`:                  false,
		`"warnings":[` + remark + `,"` + secret + `"]`: true,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			response, err := http.Post(recorded+r.URL.Path, r.Header.Get("Content-Type"), r.Body)
			if err != nil {
				t.Error(err)
				return
			}
			defer func() { _ = response.Body.Close() }()
			body, _ := io.ReadAll(response.Body)
			if strings.HasSuffix(r.URL.Path, "range") {
				body = bytes.Replace(body, []byte("{"), []byte("{"+field+","), 1)
			}
			_, _ = w.Write(body)
		}))
		t.Cleanup(server.Close)
		load, err := Read(t.Context(), Query{URL: server.URL, Select: []string{"site=confluent"}, From: end.Add(-time.Hour), To: end}, Declared{})
		if err != nil {
			t.Fatal(err)
		}
		hasGap := slices.ContainsFunc(load.Gaps(), func(n fact.Note) bool { return n.Reach == fact.InCapacity })
		if hasGap != wantGap || strings.Contains(fmt.Sprint(load.List), secret) {
			t.Errorf("with %s the notes are %v", field, load.List)
		}
	}
	empty := httptest.NewServer(respond(200, `{"isPartial":true,`+noSeries[1:]))
	defer empty.Close()
	wantError(t, Query{URL: empty.URL}, "partial response")
}

func severitiesOf(r *reader) (text string) {
	for _, n := range r.List {
		text += string(n.Severity)
	}
	return text
}

// Goal: a missing window or broker is always named, and is a gap from 1% of the period. The period has 200 windows.
func TestMissingWindows(t *testing.T) {
	for name, c := range map[string]struct {
		from, to, brokers int // the windows that do not have 3 brokers
		want              string
	}{
		"complete":       {0, 0, 0, ""},
		"one hole":       {50, 51, 0, "warning"},
		"two holes":      {50, 52, 0, "gap"},
		"one late":       {0, 1, 0, "warning"},
		"two late":       {0, 2, 0, "gap"},
		"silent once":    {50, 51, 2, "warning"},
		"silent twice":   {50, 52, 2, "gap"},
		"mostly silent":  {0, 190, 2, "gap"},
		"silent at last": {110, 200, 2, "gap"},
		"new addresses":  {50, 60, 4, ""},
	} {
		r := &reader{Load: Load{From: noon, To: noon.Add(200 * usualWindow), Window: usualWindow}}
		var points []model.SamplePair
		for i := range 200 {
			r.Brokers = 3
			if c.from <= i && i < c.to {
				r.Brokers = c.brokers
			}
			if at := model.TimeFromUnix(noon.Unix()).Add(time.Duration(i+1) * usualWindow); r.Brokers > 0 {
				points = append(points, model.SamplePair{Timestamp: at, Value: model.SampleValue(r.Brokers)})
			}
		}
		r.noteMissingWindows(points)
		r.noteBrokerCounts(points)
		if severitiesOf(r) != c.want {
			t.Errorf("%s: got %v, want %q", name, r.List, c.want)
		}
	}
	var uncounted reader
	uncounted.noteBrokerCounts(nil)
	if severitiesOf(&uncounted) != "gap" {
		t.Errorf("without a count of brokers: %v", uncounted.List)
	}
}

// Goal: only replicated partitions that all have a scraped leader prove that no broker is missing.
func TestLeaders(t *testing.T) {
	for _, c := range []struct {
		atEnd    leadership
		replicas int
		want     string
		hasAll   bool
	}{
		{leadership{200, 200, 200}, 2, "", true},
		{leadership{200, 200, 200}, 1, "", false},
		{leadership{200, 0, 400}, 3, "", true}, // a rolling restart
		{leadership{200, 199, 199}, 3, "", true},
		{leadership{200, 198, 198}, 3, "gap", false},
		{leadership{200, 299, 299}, 3, "", true},
		{leadership{200, 300, 300}, 3, "warning", false},
		{leadership{200, 0, 0}, 3, "warning", false},
		{leadership{0, 200, 200}, 3, "warning", false},
	} {
		r := &reader{Load: Load{Topics: []Topic{{Replicas: c.replicas}}}}
		r.noteLeaders(leadership{200, 200, 200}, c.atEnd)
		if severitiesOf(r) != c.want || r.HasAllBrokers != c.hasAll {
			t.Errorf("%+v: got %v and %t", c, r.List, r.HasAllBrokers)
		}
	}
}

// Goal: if the brokers have offsets and no sizes of logs, the exporter gives the partitions and the replicas.
func TestPartitionsFromExporter(t *testing.T) {
	s, err := newServer(Query{URL: promtest.Serve(t, "../../../testdata/prometheus/OfExporterAlone.json.gz", nil)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	end := time.Date(2025, 3, 17, 0, 0, 0, 0, time.UTC)
	r := &reader{Load: Load{To: end, Peak: end, Window: usualWindow}, server: s}
	r.Topics = []Topic{{Name: "orders", PartitionRecords: map[int]float64{0: 1}}}
	r.exporter = r.readerOf(kafkaExporter, nil)
	err = r.completePartitions(t.Context())
	if orders := r.Topic("orders"); err != nil || orders.Partitions != 6 || orders.Replicas != 3 {
		t.Errorf("got %+v, %v", orders, err)
	}
}

// Goal: a busy topic that lacks the offsets of some partitions is named, unless it has only one partition, which cannot be hot.
func TestTopicsWithoutOffsets(t *testing.T) {
	for _, c := range []struct {
		partitions, withOffsets int
		want                    string
	}{{3, 3, ""}, {3, 2, "warning"}, {0, 0, "warning"}, {0, 1, ""}, {1, 0, ""}} {
		topic := Topic{Name: "orders", Partitions: c.partitions, Records: 5, PartitionRecords: map[int]float64{}}
		for partition := range c.withOffsets {
			topic.PartitionRecords[partition] = 1
		}
		r := &reader{Load: Load{Topics: []Topic{topic}}}
		if err := r.completePartitions(t.Context()); err != nil || severitiesOf(r) != c.want {
			t.Errorf("%+v: %v, %v", c, r.List, err)
		}
	}
}

// Goal: each count of the leaders comes from a query, and a cluster without the sizes of its logs is told what it lacks.
func TestCountOfLeaders(t *testing.T) {
	server := httptest.NewServer(always(`{"metric":{},"value":[0,"7"]}`, ""))
	defer server.Close()
	s, err := newServer(Query{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	r := (&reader{Load: Load{Window: usualWindow}, server: s}).readerOf(namings[0], nil)
	if got, err := r.countLeaders(t.Context(), noon); err != nil || got != (leadership{7, 7, 7}) {
		t.Errorf("%+v, %v", got, err)
	}
	if r.noteLeaders(leadership{0, 200, 200}); !strings.Contains(fmt.Sprint(r.List), "lacks LeaderCount or the sizes") {
		t.Error(r.List)
	}
}
