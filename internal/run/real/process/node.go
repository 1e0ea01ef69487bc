package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// Node is one process of the cluster.
type Node struct {
	plan.Node
	Address string // of its proxy, which everybody uses
	Backend string // its own
	Disk    string // the directory that it writes to

	config string   // its configuration file
	lines  []string // what that says
	// formatFlags are nil in a static quorum. firstBootstrap has the addresses of the initial voters, if the node is one.
	formatFlags    []string
	firstBootstrap string

	log     *os.File
	server  Server
	proxies *proxy.Network
	pauses  atomic.Int32 // those of stands that last, unlike the moments that stress takes

	mu       sync.Mutex
	cmd      *exec.Cmd
	exited   chan struct{}
	boots    int
	launched time.Time // of a later boot whose start time has not been taken
	stands   int       // how many faults want it to stand still
	ending   bool      // it was told to end, or the run is over: nobody starts it again
	gone     bool      // it has been decommissioned: not even what heals does
}

// Party is what the proxies know a node by: the client id of its requests.
func (one *Node) Party() string { return fmt.Sprintf("broker-%d", one.ID) }

// AtStart reports whether a node is there from the start.
func (one *Node) AtStart() bool { return one.AddedBy == 0 }

// Configure writes the node's configuration file, with more properties perhaps.
func (one *Node) Configure(more ...string) error {
	if err := os.WriteFile(one.config, []byte(one.configText(more...)), 0o644); err != nil {
		return fmt.Errorf("write the configuration of %s: %w", one.Name, err)
	}
	return nil
}

func (one *Node) configText(more ...string) string {
	one.mu.Lock()
	defer one.mu.Unlock()
	var text strings.Builder
	for _, line := range slices.Concat(one.lines, more) {
		text.WriteString(one.server.escape(line) + "\n")
	}
	return text.String()
}

// Set gives a property another value in the node's configuration file, for good.
func (one *Node) Set(name, value string) error {
	one.mu.Lock()
	one.lines = append(slices.DeleteFunc(one.lines, func(line string) bool { return strings.HasPrefix(line, name+"=") }), name+"="+value)
	one.mu.Unlock()
	return one.Configure()
}

// Start boots a node.
func (one *Node) Start() error {
	one.mu.Lock()
	defer one.mu.Unlock()
	if one.gone {
		return nil
	}
	one.ending = false
	return one.boot()
}

// restart boots a node that has ended by itself, as a supervisor does and the
// simulator too.
func (one *Node) restart() {
	one.mu.Lock()
	defer one.mu.Unlock()
	if !one.ending {
		_ = one.boot() // if that fails, its log and the verdict show it
	}
}

// boot begins a process if there is none. The caller holds the node's lock.
func (one *Node) boot() error {
	if one.cmd != nil {
		return nil
	}
	cmd := one.server.command(one)
	cmd.Stdout, cmd.Stderr = one.log, one.log
	tie(cmd)
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", one.Name, err)
	}
	exited := make(chan struct{})
	one.cmd, one.exited = cmd, exited
	one.boots++
	if one.boots > 1 {
		one.launched = time.Now()
	}
	if one.stands > 0 {
		_ = cmd.Process.Signal(pauseSignal) // likewise
	}
	go func() {
		_ = cmd.Wait() // how it ended is in its log
		one.proxies.NodeExited(one.Party())
		one.mu.Lock()
		if one.cmd == cmd {
			one.cmd = nil
		}
		halted := !one.ending
		one.mu.Unlock()
		close(exited)
		if halted {
			time.AfterFunc(plan.RestartAfterExit, one.restart)
		}
	}()
	return nil
}

// End tells a process to end: nobody starts it again by itself.
func (one *Node) End(s syscall.Signal) {
	one.mu.Lock()
	one.ending = true
	one.mu.Unlock()
	one.Signal(s)
}

// Signal sends a signal to the process, if there is one.
func (one *Node) Signal(s syscall.Signal) {
	one.mu.Lock()
	defer one.mu.Unlock()
	if one.cmd != nil {
		_ = one.cmd.Process.Signal(s) // it has just ended
	}
}

// Pause stops the process until Resume has been called as often.
func (one *Node) Pause() {
	one.pauses.Add(1)
	one.stand(1)
}

// Resume ends one Pause.
func (one *Node) Resume() {
	one.stand(-1)
	one.pauses.Add(-1)
}

// stand begins (by 1) or ends (by -1) one of the reasons for which the process stands
// still, also for one that starts meanwhile.
func (one *Node) stand(by int) {
	one.mu.Lock()
	defer one.mu.Unlock()
	one.stands += by
	if one.cmd == nil {
		return
	}
	stop := resumeSignal
	if one.stands > 0 {
		stop = pauseSignal
	}
	_ = one.cmd.Process.Signal(stop) // if it has ended there is nothing to stop
}

// Wait returns when the process has ended.
func (one *Node) Wait(ctx context.Context) error {
	one.mu.Lock()
	exited := one.exited
	one.mu.Unlock()
	if exited == nil {
		return nil
	}
	select {
	case <-exited:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s has not exited: %w", one.Name, ctx.Err())
	}
}

// Running tells whether the process lives.
func (one *Node) Running() bool {
	one.mu.Lock()
	defer one.mu.Unlock()
	return one.cmd != nil
}

// LoseDisk replaces the disk of a node that is down by an empty one.
func (one *Node) LoseDisk(ctx context.Context) error {
	return one.replaceDisk(func() error {
		one.forgetInitialVoters()
		return one.server.format(ctx, []*Node{one})
	})
}

// RestoreDisk moves a directory into the place of the disk of a node that is down.
func (one *Node) RestoreDisk(backup string) error {
	return one.replaceDisk(func() error { return os.Rename(backup, one.Disk) })
}

// replaceDisk removes the disk and fills its place. The node does not start meanwhile, however long that takes.
func (one *Node) replaceDisk(fill func() error) error {
	one.mu.Lock()
	defer one.mu.Unlock()
	if one.cmd != nil {
		return fmt.Errorf("%s is not down", one.Name)
	}
	if err := os.RemoveAll(one.Disk); err != nil {
		return fmt.Errorf("empty the disk of %s: %w", one.Name, err)
	}
	return fill()
}

// Boots is how many processes the node has had.
func (one *Node) Boots() int {
	one.mu.Lock()
	defer one.mu.Unlock()
	return one.boots
}

// Kill ends the process with SIGKILL.
func (one *Node) Kill() { one.End(syscall.SIGKILL) }

// Leave says that a node does not belong to the cluster any more: nothing that
// heals starts it again.
func (one *Node) Leave() {
	one.mu.Lock()
	defer one.mu.Unlock()
	one.gone = true
}

// belongs tells whether a node is part of the cluster now: not one that is yet to
// be added, nor one that has been decommissioned.
func (one *Node) belongs() bool {
	one.mu.Lock()
	defer one.mu.Unlock()
	return one.boots > 0 && !one.gone
}

// TakeStartTime returns the time since a restarted process was launched, once for each launch.
func (one *Node) TakeStartTime() (took time.Duration, restarted bool) {
	one.mu.Lock()
	defer one.mu.Unlock()
	launched := one.launched
	one.launched = time.Time{}
	return time.Since(launched), !launched.IsZero()
}
