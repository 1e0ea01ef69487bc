package console

import (
	"html"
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

var shownValue = regexp.MustCompile(`name="shown" value="([^"]+)"`)

// shownIn returns the field with which a dialog posts what it has shown.
func shownIn(dialog string) string {
	return "&shown=" + url.QueryEscape(html.UnescapeString(shownValue.FindStringSubmatch(dialog)[1]))
}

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
	shown := shownIn(dialog)
	f.post(path, "retention=2m&confirm=orders"+shown, http.StatusConflict, "older than 2 min")
	f.post(path, "retention=2d&confirm=order"+shown, http.StatusBadRequest, "Nothing was changed")
	if page := f.get("/topics/orders/settings"); !strings.Contains(page, "deleted after 7d") {
		t.Fatalf("the retention has changed:\n%s", page)
	}
	f.write(6, 9) // a few more records do not void the confirmation
	f.post(path, "retention=2d&confirm=orders"+shown, http.StatusSeeOther, "")
}

// Goal: a dialog that stays open confirms no larger loss than it shows, and a topic under steady load can still be deleted.
func TestStaleConfirmation(t *testing.T) {
	const path, typed = "/topics/orders/delete", "confirm=orders"
	f := newFixture(t, Options{})
	dialog := f.post(path, "", http.StatusConflict, "there are no records")
	f.write(0, 500)
	dialog = f.post(path, typed+shownIn(dialog), http.StatusConflict, "grown from 0 to 500 records")
	f.commit("billing", kadm.Offsets{"orders": {0: {Topic: "orders", LeaderEpoch: -1}}})
	dialog = f.post(path, typed+shownIn(dialog), http.StatusConflict, "Groups that read the topic: billing.")
	f.write(500, 1000)
	dialog = f.post(path, typed+shownIn(dialog), http.StatusConflict, "covers up to 2,500")
	f.write(1000, 1500)
	f.post(path, typed+shownIn(dialog), http.StatusSeeOther, "")
}

// Goal: adding partitions needs a confirmation once the topic has records.
func TestAddingPartitions(t *testing.T) {
	const path = "/topics/orders/partitions"
	f := newFixture(t, Options{})
	f.write(0, 3)
	dialog := f.post(path, "partitions=30", http.StatusConflict, "will have 30 partitions (until now: 3)")
	f.post(path, "partitions=31&confirm=orders"+shownIn(dialog), http.StatusConflict, "will have 31 partitions (until now: 3)")
	f.post(path, "partitions=30&confirm=orders"+shownIn(dialog), http.StatusSeeOther, "")
}

// Goal: the page of a group explains an offset that the log does not have.
func TestOffsetBeyondTheEnd(t *testing.T) {
	f := newFixture(t, Options{})
	f.commit("billing", kadm.Offsets{"orders": {0: {Topic: "orders", At: 7, LeaderEpoch: -1}}})
	f.poll()
	if page := f.get("/group?name=billing"); !strings.Contains(page, "beyond the end of the log in orders/0") {
		t.Error(page)
	}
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
