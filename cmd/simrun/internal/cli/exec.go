package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"github.com/windtunnel/windtunnel/cmd/internal/build"
	"github.com/windtunnel/windtunnel/cmd/internal/sameorigin"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/spf13/cobra"
)

const (
	// bootstrapVariable is where a guest finds the cluster, and eventsVariable where it has
	// events happen. The guest may run a brokerd, which takes WINDTUNNEL_ for the beginning of a property.
	bootstrapVariable = "KAFKA_BOOTSTRAP_SERVERS"
	eventsVariable    = "SIMRUN_EVENTS"
	// guestGrace is how long a guest may take to end once it has been asked to.
	guestGrace = 10 * time.Second
)

// execFlags are those of exec; each of its paths may be left out.
type execFlags struct {
	zone, brokerd, out string
}

func (a *App) execCommand() *cobra.Command {
	var f execFlags
	cmd := &cobra.Command{
		Use:   "exec [flags] FILE -- COMMAND [ARGUMENT...]",
		Short: "Run a program of yours on real brokers while the scenario happens to them",
		Long: "exec starts the scenario's cluster as brokerd processes, with its topics, and then your program, which finds the\n" +
			"brokers in " + bootstrapVariable + " and KAFKA_URL. The timeline begins with the program, and the run ends with it. The\n" +
			"scenario's own load runs beside it and is judged, as with --real.\n\n" +
			"Your program can also have events happen when it wants them: it posts them, written as in a timeline but\n" +
			"without a time, to the URL in " + eventsVariable + ". The answer has a number, and DELETE on the URL, or on /NUMBER\n" +
			"below it, ends what lasts.\n\n" +
			"Exit status: 0 your program had 0 and every claim held, 1 it had another one or a claim failed, 2 bad input,\n" +
			"3 inconclusive: a fault met nothing, or had not begun when your program ended.",
		Example: "  simrun exec zone-failure-quick -- go test ./integration/...\n" +
			"  simrun exec my-first.yaml -- sh -c 'my-consumer --brokers $" + bootstrapVariable + "'",
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() != 1 || len(args) < 2 {
				return errors.New("exec takes one scenario and, behind --, a command: simrun exec FILE -- COMMAND")
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			return a.exec(one, args[1:], &f)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVar(&f.zone, "zone", "", "the `zone` of the scenario in which your program stands (default: the first)")
	cmd.Flags().Var((*pathFlag)(&f.brokerd), "brokerd", "the `brokerd` to run (default: beside simrun, in bin or on the PATH)")
	cmd.Flags().VarP((*pathFlag)(&f.out), "out", "o", "write a report, with data and logs of the brokers, into this `directory`")
	return cmd
}

func (a *App) exec(one loaded, command []string, f *execFlags) error {
	s := one.scenario
	if f.zone == "" {
		f.zone = s.Cluster.Zones[0]
	}
	if !slices.Contains(s.Cluster.Zones, f.zone) {
		return fmt.Errorf("--zone %s: the zones of %s are %s", f.zone, one.name, strings.Join(s.Cluster.Zones, ", "))
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return err
	}
	o := WorldOptions{Brokerd: f.brokerd, Seed: uint64(s.Seed), Guest: &Guest{Zone: f.zone, Run: a.guest(command)},
		Progress: func(text string) { a.warn("simrun: %s\n", text) }}
	if err := probeDirectory(f.out); err != nil {
		return err
	}
	if f.out != "" {
		o.Dir = filepath.Join(f.out, "cluster")
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	ctx, cancel := a.stop.context()
	defer cancel()
	res, err := a.World.Run(ctx, s, o)
	if err != nil {
		return fmt.Errorf("%s: %w", one.name, err)
	}
	res.File, res.Seed, res.Build = one.name, o.Seed, build.ID()
	res.Replay = "simrun exec " + one.args() + " --"
	for _, word := range command {
		res.Replay += " " + shellQuote(word)
	}
	a.print("%s", reports.Text(res, a.color))
	a.status = statusOf(res.Verdict)
	if f.out == "" {
		return nil
	}
	return writeReport(f.out, &job{Source: one.text}, &Outcome{Result: res})
}

// guest runs a command until it ends by itself or the context does.
func (a *App) guest(command []string) func(ctx context.Context, v Visit) error {
	return func(ctx context.Context, v Visit) error {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return fmt.Errorf("listen for events: %w", err)
		}
		events := &http.Server{Handler: eventsOf(v), ReadHeaderTimeout: guestGrace}
		go func() { _ = events.Serve(l) }()                                // until it is closed
		defer func() { _ = events.Shutdown(context.WithoutCancel(ctx)) }() // what has begun to happen does
		cmd := exec.CommandContext(ctx, command[0], command[1:]...)
		cmd.Env = append(os.Environ(), bootstrapVariable+"="+strings.Join(v.Bootstrap(), ","), eventsVariable+"=http://"+l.Addr().String())
		// The certificates are emptied: those of another cluster would turn TLS on.
		cmd.Env = append(cmd.Env, "KAFKA_URL=kafka://"+strings.Join(v.Bootstrap(), ",kafka://"),
			"KAFKA_TRUSTED_CERT=", "KAFKA_CLIENT_CERT=", "KAFKA_CLIENT_CERT_KEY=")
		cmd.Stdin, cmd.Stdout, cmd.Stderr = a.Stdin, a.Stdout, a.Stderr
		cmd.Cancel = func() error { return terminate(cmd.Process) }
		cmd.WaitDelay = guestGrace
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("%s ended with %w", command[0], err)
		}
		return nil
	}
}

// terminate asks a process to end, and where there is a /proc all that descend from it: a shell,
// make or go test leave theirs running. A process group would take the terminal from the guest.
func terminate(root *os.Process) error {
	children := map[int][]int{}
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if stat, err := p.Stat(); err == nil { // or it has ended
			children[stat.PPID] = append(children[stat.PPID], p.PID)
		}
	}
	err := root.Signal(syscall.SIGTERM)
	for left := children[root.Pid]; len(left) > 0; left = append(left[1:], children[left[0]]...) {
		if child, err := os.FindProcess(left[0]); err == nil {
			_ = errors.Join(child.Signal(syscall.SIGTERM), child.Release()) // it may have ended, too
		}
	}
	return err
}

// eventBytesMax bounds an event that is posted.
const eventBytesMax = 64 << 10

// eventsOf serves a guest's wishes.
func eventsOf(v Visit) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{$}", func(w http.ResponseWriter, r *http.Request) {
		text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, eventBytesMax))
		var number int
		var what string
		if err == nil {
			number, what, err = v.Begin(text)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"event": number, "what": what}) // who is gone needs no answer
	})
	end := func(w http.ResponseWriter, r *http.Request) {
		number := 0
		var err error
		if text := r.PathValue("event"); text != "" {
			if number, err = strconv.Atoi(text); err == nil && number <= 0 {
				err = errors.New("events are numbered from 1")
			}
		}
		if err == nil {
			err = v.End(number)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
	mux.HandleFunc("DELETE /{$}", end)
	mux.HandleFunc("DELETE /{event}", end)
	return sameorigin.Protect(mux, sameorigin.IsLoopback)
}
