package conformance

import (
	"bufio"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-rod/rod"
	"github.com/go-rod/rod/lib/launcher"
)

var screenshots = flag.String("screenshots", "", "`directory` for pictures of the console's pages, wide and narrow")

// browserPatience is how long one step may take before the test fails.
const browserPatience = time.Minute

func TestConsole(t *testing.T) { testConsole(t, startCluster(t).bootstrap[0]) }

// buildCommand builds one of the repository's commands.
func buildCommand(t *testing.T, name string) string {
	t.Helper()
	path := filepath.Join(filepath.Dir(brokerd), name)
	build := exec.Command("go", "build", "-o", path, "./cmd/"+name)
	build.Dir = ".."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", name, err, out)
	}
	return path
}

// operator has a browser with the console open, and a shell.
type operator struct {
	*browser
	brokerctl, broker string
	console           *exec.Cmd
	// site is the console's address without its token.
	site string
}

func openConsole(t *testing.T, broker string, flags ...string) *operator {
	t.Helper()
	o := &operator{browser: openBrowser(t), brokerctl: buildCommand(t, "brokerctl"), broker: broker}
	o.console = o.command(append([]string{"console", "--listen", "127.0.0.1:0", "--refresh", "500ms"}, flags...)...)
	printed := startConsole(t, o.console)
	o.site, _, _ = strings.Cut(printed, "/?")
	o.open(o.site, "Open the address that brokerctl console has printed")
	o.open(printed, "Overview")
	if address := o.page.MustInfo().URL; strings.Contains(address, "token") {
		t.Errorf("the address bar shows %s", address)
	}
	return o
}

func (o *operator) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(o.t.Context(), o.brokerctl, args...)
	cmd.Env, cmd.Stderr = []string{"HOME=" + o.t.TempDir(), "BROKERCTL_BROKERS=" + o.broker, "BROKERCTL_TIMEOUT=1m"}, os.Stderr
	return cmd
}

// run runs brokerctl, which must succeed and print a text.
func (o *operator) run(want string, args ...string) {
	o.t.Helper()
	if out, err := o.command(args...).Output(); err != nil || !strings.Contains(string(out), want) {
		o.t.Fatalf("brokerctl %s: %v, want %q in:\n%s", strings.Join(args, " "), err, want, out)
	}
}

// acceptLoss confirms the dialog that names a loss.
func (o *operator) acceptLoss(loss, name string) {
	o.t.Helper()
	o.expect(loss)
	o.fill("#confirmation [name=confirm]", name)
	o.click("#confirmation .danger")
}

// Goal: a user can manage a topic and a group in a browser. Method: headless Chromium fills in
// the forms, and brokerctl's commands confirm what the cluster then holds.
func testConsole(t *testing.T, broker string) {
	o := openConsole(t, broker)
	b, site, confirm := o.browser, o.site, o.run

	b.open(site+"/topics", "No topics yet")
	b.click("[data-opens=create]")
	b.fill("#create [name=name]", "orders")
	b.fill("#create [name=partitions]", "2")
	b.fill("#create [name=retention]", "soon")
	b.click("#create .primary")
	b.expect(`retention: `)
	b.fill("#create [name=retention]", "36h")
	b.click("#create .primary")
	b.expect("Created topic orders")

	b.open(site+"/topics/orders/settings", "records are deleted after 36h")
	b.fill("#partitions [name=partitions]", "4")
	b.click("#partitions button")
	b.expect("The topic now has 4 partitions")
	confirm(`"partitionCount": 4`, "topic", "describe", "orders", "--format", "json")
	b.click("#compaction button")
	o.acceptLoss("Compaction will delete", "orders")
	b.expect("In this topic the last record of each key is kept")
	confirm("compact,delete", "config", "get", "topic/orders", "cleanup.policy")
	b.fill("#config [name=name]", "max.message.bytes")
	b.fill("#config [name=value]", "200000")
	b.click("#config button")
	b.expect("Set max.message.bytes to 200000")
	b.picture("settings")

	b.open(site+"/topics/orders/records", "0 records")
	b.click("[data-opens=produce]")
	b.fill("#produce [name=key]", "order-17")
	b.fill("#produce [name=value]", `{"item":"<b>anvil</b>","count":2}`)
	b.fill("#produce [name=headers]", "source=console")
	b.click("#produce .primary")
	b.expect("Wrote the record to partition")
	confirm(`order-17 {"item":"<b>anvil</b>","count":2}`, "consume", "orders", "-e", "-f", `%k %v\n`)
	b.click("[name=follow]")
	b.expect("Following")
	confirm("orders", "produce", "orders", "a later record", "--key", "order-18")
	b.expect("a later record")
	b.fill("#query [name=filter]", "ANVIL")
	b.click("#search")
	b.expect("Found 1 in 2 records")
	b.click("#records summary")
	b.expect(`"item": "<b>anvil</b>"`)
	b.expect("source = console")
	b.picture("records")

	confirm("billing", "group", "reset-offsets", "billing", "--topic", "orders", "--to-latest", "--format", "json", "--confirm", "billing")
	b.open(site+"/groups", "billing")
	b.picture("groups")
	b.open(site+"/group?name=billing", "No consumer is running")
	b.picture("group")
	b.click("[data-opens=reset]")
	b.click("#reset [name=preview]")
	b.expect("Records to read again: 2")
	b.picture("reset")
	confirm(`"lag": 0`, "group", "list", "--format", "json")
	b.click("#preview button")
	b.expect("Reset the offsets of 4 partitions")
	confirm(`"lag": 2`, "group", "list", "--format", "json")

	b.open(site+"/", "Healthy")
	b.picture("overview")
	b.open(site+"/topics/orders", "billing")
	b.picture("topic")
	b.open(site+"/topics", "compacted")
	b.picture("topics")
	b.fill("[name=q]", "payments")
	b.expect("No topic matches")
	b.open(site+"/what-if", "Tick a zone or a broker")
	b.click("#outages [name=broker]")
	b.expect("Without broker 1")
	b.picture("what-if")
	b.wantDownload("#download", "  orders: { partitions: 4,", "cleanup.policy: ", "nodes: [broker-1, controller-1]")

	b.open(site+"/topics/orders/settings", "Delete this topic")
	b.click("#delete button")
	o.acceptLoss("At the moment that is up to 2 records", "order")
	b.expect(`Type "orders" to confirm`)
	b.picture("confirmation")
	o.acceptLoss("The topic will be deleted", "orders")
	b.expect("Deleted topic orders")
	confirm("no topic", "topic", "list")

	_ = o.console.Process.Signal(os.Interrupt)
	b.expect("The console does not respond")
}

// startConsole runs the command until the test ends, and returns the address that it prints.
func startConsole(t *testing.T, console *exec.Cmd) string {
	t.Helper()
	out, err := console.StdoutPipe()
	if err == nil {
		err = console.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = console.Wait() }) // the test's context has ended it
	site, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("the console printed no address: %v", err)
	}
	return strings.TrimSpace(site)
}

// wantDownload fetches what a link leads to, with the browser's cookies.
func (b *browser) wantDownload(selector string, texts ...string) {
	b.t.Helper()
	body := b.element(selector).MustEval(`async () => (await fetch(this.href)).text()`).Str()
	for _, text := range texts {
		if !strings.Contains(body, text) {
			b.t.Errorf("%s: want %.200q in:\n%.2000s", selector, text, body)
		}
	}
}

// browser is one tab of headless Chromium.
type browser struct {
	t    *testing.T
	page *rod.Page
}

func openBrowser(t *testing.T) *browser {
	t.Helper()
	path, found := launcher.LookPath()
	if !found && os.Getenv("CI") == "" {
		t.Skip("Chromium is not installed")
	} else if !found {
		t.Fatal("Chromium is not installed")
	}
	// No name resolves, so the browser reaches nothing but loopback.
	chromium := launcher.New().Bin(path).Leakless(false).NoSandbox(true).Set("no-proxy-server").Set("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
	control, err := chromium.Launch()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		chromium.Kill()
		chromium.Cleanup()
	})
	b := &browser{t, rod.New().ControlURL(control).WithPanic(func(failure any) { t.Fatal(failure) }).MustConnect().MustPage()}
	b.page.MustSetViewport(1280, 800, 1, false)
	return b
}

func (b *browser) open(url, text string) {
	b.t.Helper()
	b.page.Timeout(browserPatience).MustNavigate(url)
	b.expect(text)
}

// expect waits until the page shows a text.
func (b *browser) expect(text string) {
	b.t.Helper()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	shown := ""
	for deadline := time.Now().Add(browserPatience); time.Now().Before(deadline); <-poll.C {
		// This fails while the tab changes to another page.
		if result, err := b.page.Timeout(browserPatience).Eval(`() => document.readyState === "complete" ? document.body.innerText : ""`); err == nil {
			if shown = result.Value.Str(); strings.Contains(shown, text) {
				return
			}
		}
	}
	b.t.Fatalf("the page does not show %q:\n%s", text, shown)
}

func (b *browser) element(selector string) *rod.Element {
	b.t.Helper()
	element, err := b.page.Timeout(browserPatience).Element(selector)
	if err != nil {
		b.t.Fatalf("%s: %v", selector, err)
	}
	return element
}

func (b *browser) click(selector string) { b.element(selector).MustClick() }

func (b *browser) fill(selector, text string) {
	b.element(selector).MustSelectAllText().MustInput(text)
}

// picture checks that the page fits a phone and a desktop, and saves both if -screenshots is given.
func (b *browser) picture(name string) {
	b.t.Helper()
	for _, width := range []int{390, 1280} {
		b.page.MustSetViewport(width, 800, 1, false)
		if err := b.page.WaitRepaint(); err != nil {
			b.t.Fatal(err)
		}
		if *screenshots != "" {
			b.page.MustScreenshotFullPage(filepath.Join(*screenshots, fmt.Sprintf("%s-%d.png", name, width)))
		}
		if got := b.page.MustEval(`() => document.documentElement.scrollWidth`).Int(); got > width {
			b.t.Errorf("%s is %d pixels wide in a window of %d", name, got, width)
		}
	}
}
