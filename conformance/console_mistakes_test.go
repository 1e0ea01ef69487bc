package conformance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-rod/rod"
)

// Goal: an operator's mistakes in the console lose nothing unannounced, and its pages say what is true.
// Method: headless Chromium makes each mistake against brokerd, and brokerctl's commands check the cluster.
func TestConsoleMistakes(t *testing.T) {
	c := startCluster(t, "remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0")
	shared := openConsole(t, c.bootstrap[0])
	for _, step := range []struct {
		name string
		try  func(*operator)
	}{
		{"cleanup policy", tryCleanupPolicy}, {"reset", tryReset}, {"search", trySearch}, {"follow", tryFollow}, {"long record", tryLongRecord},
		{"object store", func(o *operator) { tryObjectStore(o, c.dir) }}, {"internal topics", tryInternalTopics},
		{"stale dialog", tryStaleDialog},
	} {
		t.Run(step.name, func(t *testing.T) {
			o := *shared
			o.browser = &browser{t, shared.page.WithPanic(func(failure any) { t.Fatal(failure) })}
			step.try(&o)
		})
	}
}

// write produces count records to one partition. Their values are the word and a number.
func (o *operator) write(topic string, partition, count int, word string) {
	o.t.Helper()
	args := []string{"produce", topic, "--quiet", "--partition", fmt.Sprint(partition)}
	for i := range count {
		args = append(args, fmt.Sprint(word, " ", i))
	}
	o.run("", args...)
}

// visit opens a page of a topic or group once the console's poll has found it.
func (o *operator) visit(list, listed, path, text string) {
	o.t.Helper()
	o.open(o.site+list, listed)
	o.open(o.site+path, text)
}

func (o *operator) choose(selector, value string) {
	o.t.Helper()
	if err := o.element(selector).Select([]string{"[value=" + value + "]"}, true, rod.SelectorTypeCSSSector); err != nil {
		o.t.Fatal(err)
	}
}

func (o *operator) lacks(text string) {
	o.t.Helper()
	if shown := o.element("body").MustText(); strings.Contains(shown, text) {
		o.t.Errorf("the page shows %q:\n%s", text, shown)
	}
}

func tryCleanupPolicy(o *operator) {
	o.run("created", "topic", "create", "keyless", "--partitions", "1")
	o.write("keyless", 0, 400, "record")
	o.visit("/topics", "keyless", "/topics/keyless/settings", "Turn on")
	o.click("#compaction button")
	o.expect("every record without a key, and all but the last record of each key. At the moment that is up to 400 records.")
	o.click("#confirmation [data-closes]")
	o.run("default", "config", "get", "topic/keyless", "cleanup.policy")

	o.fill("#config [name=name]", "cleanup.policy")
	o.click("#config button")
	o.expect("give cleanup.policy a value")
	o.fill("#retention [name=retention]", "1ms")
	o.click("#retention button")
	o.expect("Records older than 1 ms will be deleted (until now: 7 days). At the moment that is up to 400 of 400 records.")
	o.click("#confirmation [data-closes]")

	o.click("#compaction button")
	o.acceptLoss("Compaction will delete", "keyless")
	o.expect("Saved: the last record of each key is kept")
	o.open(o.site+"/topics/keyless", "≤ 400")

	o.run("created", "topic", "create", "state", "--compaction")
	o.visit("/topics", "state", "/topics/state/settings", "Unset")
	o.click("#properties [name=unset]")
	o.expect("Records older than 7 days will be deleted (until now: no limit).")
	o.run("compact", "config", "get", "topic/state", "cleanup.policy")
}

func tryStaleDialog(o *operator) {
	o.run("created", "topic", "create", "stale", "--partitions", "3")
	o.visit("/topics", "stale", "/topics/stale/settings", "Delete this topic")
	o.click("#delete button")
	o.expect("At the moment there are no records.")
	o.write("stale", 0, 500, "record")
	o.run("stale", "group", "reset-offsets", "late", "--topic", "stale", "--to-earliest")
	o.acceptLoss("At the moment there are no records.", "stale")
	o.expect("up to 500 records. Groups that read the topic: late.")
	o.click("#confirmation [data-closes]")

	o.fill("#partitions [name=partitions]", "30")
	o.click("#partitions button")
	o.acceptLoss("The topic will have 30 partitions (until now: 3).", "stale")
	o.expect("The topic now has 30 partitions")

	o.click("#delete button")
	o.expect("up to 500 records")
	o.write("stale", 0, 500, "record")
	o.acceptLoss("up to 500 records", "stale")
	o.acceptLoss("It has grown from 500 to 1,000 records.", "stale")
	o.expect("Deleted topic stale")
}

func tryReset(o *operator) {
	o.run("created", "topic", "create", "orders", "--partitions", "2")
	o.write("orders", 0, 30, "order")
	o.write("orders", 1, 5, "order")
	o.run("orders", "group", "reset-offsets", "billing", "--topic", "orders:0", "--to-earliest")
	o.visit("/groups", "billing", "/group?name=billing", "No consumer is running")
	preview := func(to, at, topics, text string) {
		o.t.Helper()
		o.choose("#reset [name=to]", to)
		if at != "" {
			o.fill("#reset [name=at]", at)
		}
		o.fill("#reset [name=topics]", topics+" ")
		o.click("#reset [name=preview]")
		o.expect(text)
	}
	o.click("[data-opens=reset]")
	preview("latest", "", "", "to skip: 35")
	o.expect("The group has no offset yet for 1 partition")
	preview("latest", "", "orders:0,0 orders:0", "to skip: 30")
	preview("time", "20270105", "", `time "20270105" is ambiguous`)
	preview("time", "2020-01-05 10:30", "", "The time is 2020-01-05 10:30:00.000 UTC.")
	preview("shift", "1", "", "no committed offset to shift for orders/1")
	o.lacks("--")

	preview("earliest", "", "", "Records to read again: 0")
	o.run("orders", "group", "reset-offsets", "billing", "--topic", "orders:0", "--to-offset", "20", "--confirm", "billing")
	o.click("#preview button")
	o.expect("the preview is out of date")
	o.run(`"committed": 20`, "group", "describe", "billing", "--format", "json")
	o.click("#reset [data-closes]")
	o.page.Timeout(browserPatience).MustWait(`() => !document.querySelector("#preview form")`)

	o.click("[data-opens=reset]")
	preview("latest", "", "", "to skip: 15")
	o.click("#preview button")
	o.acceptLoss("The group will skip 15 records that it has not read", "billing")
	o.expect("Reset the offsets of 2 partitions")
	o.run(`"committed": 5`, "group", "describe", "billing", "--format", "json")
}

func trySearch(o *operator) {
	o.run("created", "topic", "create", "searched", "--partitions", "2")
	o.write("searched", 0, 1, "older needle")
	o.write("searched", 1, 1, "newer needle")
	o.write("searched", 1, 300, "hay")
	o.visit("/topics?q=searched", "302", "/topics/searched/records?filter=needle", "Found 2 in 302 records")
	if shown := o.element("#records").MustText(); strings.Index(shown, "newer") > strings.Index(shown, "older") {
		o.t.Errorf("the older match stands above the newer one:\n%s", shown)
	}
}

func tryFollow(o *operator) {
	o.run("created", "topic", "create", "followed", "--partitions", "1")
	o.visit("/topics", "followed", "/topics/followed/records?follow=on", "Following")
	// The records may come in two batches, between which the console may poll. One of the parts is then too large for a page.
	o.write("followed", 0, 120, "burst")
	o.expect("burst 119")
	o.write("followed", 0, 1, "later")
	o.expect("later 0")
	shown, missed := len(o.page.MustElements("#records details")), 0
	for _, mark := range o.page.MustElements("#records .gap") {
		var count int
		if _, err := fmt.Sscanf(mark.MustText(), "Not shown here: %d", &count); err != nil {
			o.t.Fatal(err)
		}
		missed += count
	}
	if missed == 0 || shown+missed != 121 {
		o.t.Errorf("%d of 121 records are shown, and the marks count %d", shown, missed)
	}
	o.wantDownload("#records .gap a", "burst ")
	o.picture("follow")
	o.run("deleted", "topic", "delete", "followed", "--confirm", "followed")
	o.expect("Stopped: the topic was deleted.")
	o.lacks("Following:")
}

func tryLongRecord(o *operator) {
	value, header := strings.Repeat("v", 40_000)+"end of value", strings.Repeat("h", 300)+"end of header"
	o.run("created", "topic", "create", "long", "--partitions", "1")
	o.run("long 0 0", "produce", "long", value, "--header", "trace="+header)
	o.visit("/topics", "long", "/topics/long", "Records\n1")
	o.open(o.site+"/topics/long/records", "1 record")
	o.click("#records summary")
	o.expect(header)
	o.wantDownload(`#records [href$="/value"]`, value)
	o.wantDownload(`#records [href$="/headers"]`, "trace="+header)
	o.picture("long-record")
}

func tryObjectStore(o *operator, dir string) {
	o.run("created", "topic", "create", "tiered", "-p", "1",
		"-c", "remote.storage.enable=true", "-c", "local.retention.bytes=1", "-c", "segment.ms=1")
	o.run("", "produce", "tiered", "a", "--compression", "none")
	o.run("", "produce", "tiered", "bb", "--compression", "none")
	o.visit("/topics", "tiered", "/topics/tiered", "Local size of one copy\n70 B") // only the second record
	store := filepath.Join(dir, "object-store")
	if err := os.Rename(store, store+".away"); err != nil {
		o.t.Fatal(err)
	}
	o.open(o.site+"/topics/tiered/records?from=oldest", "could not read these records from the object store")
	o.open(o.site+"/", "object store failing")
	o.lacks("Healthy")
	if err := os.Rename(store+".away", store); err != nil {
		o.t.Fatal(err)
	}
	o.expect("Healthy")
}

// tryInternalTopics accepts a refusal by the console, or by a broker that is asked first.
func tryInternalTopics(o *operator) {
	refused := func(form string) {
		o.t.Helper()
		o.click(form + " button")
		o.page.Timeout(browserPatience).MustWait(`(form) => document.querySelector(form + " .error").textContent != ""`, form)
		reason := o.element(form + " .error").MustText()
		if !strings.Contains(reason, "The console refuses") && !strings.Contains(reason, "POLICY_VIOLATION") {
			o.t.Errorf("%s: %s", form, reason)
		}
	}
	o.open(o.site+"/topics/__remote_log_metadata/settings", "nothing is deleted")
	o.fill("#retention [name=retention]", "1s")
	refused("#retention")
	o.run("default", "config", "get", "topic/__remote_log_metadata", "retention.ms")
	o.open(o.site+"/topics/__consumer_offsets/settings", "Delete this topic")
	o.fill("#partitions [name=partitions]", "99")
	refused("#partitions")
	refused("#delete")
	o.run("billing", "group", "describe", "billing")
}

// Goal: the console names the brokers that are dead, and downloads no scenario that fails another zone than the ticked one.
func TestConsoleWithDeadBrokers(t *testing.T) {
	c := startDevCluster(t, nil)
	o := openConsole(t, c.bootstrap[0], "--timeout", "5s")
	o.run("created", "topic", "create", "orders", "--partitions", "6", "--replication-factor", "3")
	o.open(o.site+"/", "6 partitions")
	c.kill(t, 1)
	o.expect("broker down")
	o.open(o.site+"/what-if", "Tick a zone")
	o.click("#outages [name=zone][value=b]")
	o.expect("cannot fail zone b, which is down")
	o.lacks("Download as a scenario")
	o.wantDownload("#download", "cannot fail zone b")

	leaders, err := o.command("topic", "describe", "orders", "--format", "json").Output()
	if err != nil {
		t.Fatal(err)
	}
	led := strings.Count(string(leaders), `"leader": 3`)
	c.kill(t, 2)
	o.open(o.site+"/", "Brokers 2, 3 do not respond.")
	o.expect(fmt.Sprintf("Offline: %d of 6 partitions. No majority of the controllers is left", led))
	o.expect(fmt.Sprintf("Offline partitions\n%d", led))
	o.picture("no-majority")
}
