package cli

import (
	"bufio"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// startInterval is the least time between two starts of a node, also of one that ends at once.
const startInterval = time.Second

// The files with which the commands of commandsFile control a node, in the node's directory.
const (
	pidFile  = "pid"  // exists while the process does
	holdFile = "hold" // a node that exits while this file exists is started again once it is gone
	// holdEvery is how often a node that is held down checks for that.
	holdEvery = 100 * time.Millisecond
)

// commandsFile is in the cluster's directory.
const commandsFile = "commands.yaml"

//go:embed commands.yaml
var commandsText []byte

func (m *member) isHeld() bool {
	_, err := os.Stat(filepath.Join(m.dir, holdFile))
	return err == nil
}

// writeCommands leaves a file alone that the user may have changed.
func (c *cluster) writeCommands() error {
	path := filepath.Join(filepath.Dir(c.members[0].dir), commandsFile)
	if _, err := os.Lstat(path); err == nil {
		return nil
	}
	return os.WriteFile(path, commandsText, host.FileMode)
}

// cluster is the running nodes of dev-cluster.
type cluster struct {
	app     *App
	members []*member
	id      string
	restart bool
	ends    chan ended
	again   chan *member // are to be started again
	up      chan *member
	running int // and those to be started again

	stopping bool
}

// ended is a node's process that is no more.
type ended struct {
	member *member
	how    string
}

// run starts all nodes and stays until all have ended.
func (c *cluster) run(signals <-chan os.Signal) error {
	// The kernel tells children of the end of the thread that started them.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := c.writeCommands(); err != nil {
		return fmt.Errorf("write the commands for simrun: %w", err)
	}
	for _, m := range c.members {
		_ = os.Remove(filepath.Join(m.dir, holdFile)) // usually there is none
		if err := c.start(m); err != nil {
			c.tell(syscall.SIGKILL)
			return err
		}
	}
	ready := make(map[int]bool)
	announced := false
	var asked wish
	for c.running > 0 {
		select {
		case m := <-c.up:
			ready[m.id] = true
			if len(ready) == len(c.members) && !announced {
				announced = true
				c.announce()
			}
		case e := <-c.ends:
			e.member.ended = true
			restarts := c.restart || e.member.isHeld()
			_ = os.Remove(filepath.Join(e.member.dir, pidFile)) // the user may have removed it
			if c.stopping {
				c.running--
				continue
			}
			next := "restart it with brokerd --config " + textlayout.ShellWord(e.member.config())
			if e.member.isHeld() {
				next = "restarting it once the file " + holdFile + " is gone"
			} else if restarts {
				next = "restarting it"
			}
			_, _ = fmt.Fprintf(c.app.Stderr, "%s %s; its log is %s; %s\n", e.member.name(), e.how, filepath.Join(e.member.dir, "log"), next)
			if restarts {
				time.AfterFunc(startInterval-time.Since(e.member.started), func() { c.again <- e.member })
				continue
			}
			c.running--
			if !announced {
				c.stop()
			}
		case m := <-c.again:
			if m.isHeld() && !c.stopping {
				time.AfterFunc(holdEvery, func() { c.again <- m })
				continue
			}
			c.running--
			if c.stopping {
				continue
			}
			if err := c.start(m); err != nil {
				_, _ = fmt.Fprintln(c.app.Stderr, err)
			}
		case <-signals:
			switch {
			case !asked.anew():
			case c.stopping:
				c.tell(syscall.SIGKILL)
			default:
				c.stop()
			}
		}
	}
	switch {
	case !time.Time(asked).IsZero():
		return nil
	case announced:
		return fmt.Errorf("%w: every node has exited", host.ErrHalted)
	default:
		return fmt.Errorf("the cluster did not start: see the logs in %s", filepath.Dir(c.members[0].dir))
	}
}

// start starts a node's process, which ends with this one.
func (c *cluster) start(m *member) error {
	log, err := os.OpenFile(filepath.Join(m.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, host.FileMode)
	if err != nil {
		return fmt.Errorf("open the log of %s: %w", m.name(), err)
	}
	defer func() { _ = log.Close() }() // the child has its own
	cmd := exec.Command(c.app.Program, "--config", m.config(), "--cluster-id", c.id)
	cmd.Env, cmd.Stderr = c.app.Environ, log
	cmd.SysProcAttr = childAttributes()
	out, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("start %s: %w", m.name(), err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", m.name(), err)
	}
	m.process, m.started, m.ended = cmd, time.Now(), false
	c.running++
	if err := os.WriteFile(filepath.Join(m.dir, pidFile), fmt.Appendln(nil, cmd.Process.Pid), host.FileMode); err != nil {
		_, _ = fmt.Fprintf(c.app.Stderr, "the commands for simrun cannot reach %s: %v\n", m.name(), err)
	}
	go func() {
		lines := bufio.NewScanner(out)
		for lines.Scan() {
			if strings.HasPrefix(lines.Text(), "bootstrap.servers=") {
				c.up <- m
			}
		}
		how := "exited"
		if err := cmd.Wait(); err != nil {
			how = "exited: " + err.Error()
		}
		c.ends <- ended{m, how}
	}()
	return nil
}

// stop asks all nodes to end, after which none is started again.
func (c *cluster) stop() {
	c.stopping = true
	c.tell(syscall.SIGTERM)
}

func (c *cluster) tell(s syscall.Signal) {
	for _, m := range c.members {
		if m.process != nil && !m.ended {
			_ = m.process.Process.Signal(s) // it may have ended just now
		}
	}
}

// announce prints the nodes, and last the line that other programs wait for.
func (c *cluster) announce() {
	for _, m := range c.members {
		_, _ = fmt.Fprintf(c.app.Stdout, "%s  zone %s  %s  pid %d  %s\n", m.name(), m.zone, m.address(), m.process.Process.Pid, m.dir)
	}
	dir, certificates := filepath.Dir(c.members[0].dir), ""
	if c.members[0].tls {
		certificates = filepath.Join(dir, tlsDir)
	}
	// Programs parse stdout, so the hints for people go to stderr.
	_, _ = fmt.Fprintf(c.app.Stderr, "Open the web console with: %s\nConnect your shell with:   eval \"$(brokerd env --data %s)\"\n",
		consoleCommand(addresses(c.members), certificates), textlayout.ShellWord(dir))
	_, _ = fmt.Fprintf(c.app.Stdout, "bootstrap.servers=%s\n", strings.Join(addresses(c.members), ","))
}
