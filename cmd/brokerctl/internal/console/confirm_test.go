package console

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var shownDigest = regexp.MustCompile(`name="shown" value="(\w+)"`)

// post sends a form of the console's own pages, and checks the response.
func (f *fixture) post(path, fields string, code int, text string) string {
	f.tb.Helper()
	form, err := url.ParseQuery(fields + "&token=" + f.token)
	if err != nil {
		f.tb.Fatal(err)
	}
	response := f.send("POST", path, form, nil)
	if response.Code != code || !strings.Contains(response.Body.String(), text) {
		f.tb.Fatalf("%s %s: status %d, want %d and %q in:\n%s", path, fields, response.Code, code, text, response.Body)
	}
	return response.Body.String()
}

// Goal: a confirmation holds only for the loss that was shown, and only with the right name.
func TestConfirmationIsOfOneLoss(t *testing.T) {
	const path = "/topics/orders/retention"
	f := newFixture(t, Options{})
	f.write(0, 6)
	f.poll()
	dialog := f.post(path, "retention=2d&confirm=orders", http.StatusConflict, "up to 6 of 6 records")
	shown := "&shown=" + shownDigest.FindStringSubmatch(dialog)[1]
	f.post(path, "retention=2m&confirm=orders"+shown, http.StatusConflict, "older than 2 min")
	f.post(path, "retention=2d&confirm=order"+shown, http.StatusBadRequest, "Nothing was changed")
	if page := f.get("/topics/orders/settings"); !strings.Contains(page, "deleted after 7d") {
		t.Fatalf("the retention has changed:\n%s", page)
	}
	f.write(6, 9) // more records do not void the confirmation
	f.post(path, "retention=2d&confirm=orders"+shown, http.StatusSeeOther, "")
}

// Goal: the console itself refuses to destroy an internal topic. The fake cluster, like Apache Kafka, would not.
func TestInternalTopicsAreRefused(t *testing.T) {
	f := newFixture(t, Options{}, kfake.SeedTopics(1, "__remote_log_metadata"))
	f.poll()
	for route, fields := range map[string]string{
		"retention": "retention=1s", "compaction": "compaction=enable", "config": "name=retention.bytes&value=1",
		"partitions": "partitions=2", "delete": "confirm=__remote_log_metadata", "produce": "value=a",
	} {
		f.post("/topics/__remote_log_metadata/"+route, fields, http.StatusConflict, "The console refuses")
	}
	f.post("/topics", "name=__consumer_offsets", http.StatusConflict, "The console refuses")
}

// Goal: a group that a broker lists is shown, also if its coordinator denies it or fails.
func TestUndescribedGroupIsShown(t *testing.T) {
	for _, code := range []int16{0, kerr.GroupAuthorizationFailed.Code} {
		f := newFixture(t, Options{})
		f.commit("billing", kadm.Offsets{"orders": {0: {Topic: "orders", LeaderEpoch: -1}}})
		f.cluster.ControlKey(kmsg.DescribeGroups.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			response := request.ResponseKind().(*kmsg.DescribeGroupsResponse)
			response.Groups = []kmsg.DescribeGroupsResponseGroup{{Group: "billing", State: "Dead", ErrorCode: code}}
			return response, nil, true
		})
		f.poll()
		if page := f.get("/groups"); !strings.Contains(page, ">billing</a>") || !strings.Contains(page, ">unknown</span>") {
			t.Errorf("error %d:\n%s", code, page)
		}
	}
}

// Goal: a search shows its matches in the order of time, however deep each lies in its partition.
func TestSearchIsSortedOverAllRounds(t *testing.T) {
	f := newFixture(t, Options{})
	var records []*kgo.Record
	add := func(partition int32, value string, times int) {
		for range times {
			at := time.UnixMilli(int64(1e12 + len(records)))
			records = append(records, &kgo.Record{Topic: "orders", Partition: partition, Value: []byte(value), Timestamp: at})
		}
	}
	add(0, "filler", 400)
	add(0, "record 1;", 1)
	add(1, "record 2;", 1)
	add(0, "record 3;", 1)
	add(0, "filler", 400)
	if err := f.writer.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	f.poll()
	for from, want := range map[string][]string{"newest": numbers(3, 1, -1), "oldest": numbers(1, 3, 1)} {
		path := "/topics/orders/records?filter=record&from=" + from
		if got := f.browseAll(path); !slices.Equal(got, want) || !strings.Contains(f.get(path), "Found 3 in 803 records") {
			t.Errorf("%s first: %v, want %v among 803 records", from, got, want)
		}
	}
}
