package deployment

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// run runs a verb's command on the target of a fault: once for a zone that has a command of its own, and else once for each node.
// The target is only in the environment, because its names come from the cluster.
func (c *Commands) run(v verb, f *fault) error {
	if line := c.Zone.of(v); f.Zone != "" && line != "" {
		var ids, hosts []string
		for _, n := range f.Nodes {
			ids, hosts = append(ids, fmt.Sprint(n.ID)), append(hosts, n.Host)
		}
		err := c.shell(line, "ZONE="+f.Zone, "NODE_IDS="+strings.Join(ids, " "), "NODE_HOSTS="+strings.Join(hosts, " "))
		return commandError(err, "zone", v, f.Zone)
	}
	errs := make([]error, len(f.Nodes))
	var all sync.WaitGroup
	for i, n := range f.Nodes {
		all.Go(func() {
			err := c.shell(c.Node.of(v),
				fmt.Sprint("NODE_ID=", n.ID), "NODE_HOST="+n.Host, fmt.Sprint("NODE_PORT=", n.Port), "NODE_ROLES="+n.roles(), "ZONE="+n.Rack)
			errs[i] = commandError(err, "node", v, n.String())
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

func commandError(err error, section string, v verb, target string) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the command %s.%s for %s %w", section, v, target, err)
}

// shell runs a command to its end or its timeout. An interruption of simrun does not reach the command, because nothing could undo
// half of a command reliably.
func (c *Commands) shell(line string, variables ...string) error {
	// A pipe would stay open for as long as a server that the command has started.
	printed, err := os.CreateTemp("", "windtunnel-command-")
	if err != nil {
		return fmt.Errorf("could not start: %w", err)
	}
	_ = os.Remove(printed.Name())          // the open file is enough
	defer func() { _ = printed.Close() }() // it is only read
	ctx, cancel := context.WithTimeout(context.Background(), c.Timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "/bin/sh", "-e", "-c", line)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = c.Dir, append(os.Environ(), variables...), printed, printed
	detach(cmd)
	switch err := cmd.Run(); {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("did not end within %s, and was killed%s", quantity.LengthText(c.Timeout), lastWords(printed))
	default:
		return fmt.Errorf("failed with %w%s", err, lastWords(printed))
	}
}

// lastWords returns the end of what a command has printed, on one line and after a colon.
func lastWords(printed *os.File) string {
	const bytesMax = 400
	size, _ := printed.Seek(0, io.SeekEnd) // the error is clear enough without the text
	text, _ := io.ReadAll(io.NewSectionReader(printed, max(0, size-bytesMax), bytesMax))
	if words := strings.Fields(string(text)); len(words) > 0 {
		return ": " + strings.Join(words, " ")
	}
	return ""
}
