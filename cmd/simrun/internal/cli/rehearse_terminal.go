package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/windtunnel/windtunnel/reports/document"
)

// operatorTerminal is the dialogue with the person who runs a rehearsal. It implements deployment.Person.
type operatorTerminal struct {
	app       *App
	hasPerson bool
	// lines starts to read at the first question.
	lines func() <-chan string

	printing sync.Mutex
	status   *statusLine

	asking   sync.Mutex
	isAsking atomic.Bool // progress would overwrite the question
}

func (a *App) newOperatorTerminal(isQuiet bool) *operatorTerminal {
	keyboard, _ := a.Stdin.(io.Writer)
	t := &operatorTerminal{app: a, hasPerson: isTerminal(keyboard) && isTerminal(a.Stderr)}
	t.status = a.newStatusLine(&outputFlags{quiet: isQuiet})
	t.lines = sync.OnceValue(func() <-chan string {
		lines := make(chan string)
		go func() {
			defer close(lines)
			for scanner := bufio.NewScanner(a.Stdin); scanner.Scan(); {
				if t.isAsking.Load() { // a line that was typed earlier answers no question
					lines <- scanner.Text()
				}
			}
		}()
		return lines
	})
	return t
}

func (t *operatorTerminal) say(text string) {
	t.printing.Lock()
	defer t.printing.Unlock()
	t.status.say("simrun: %s\n", document.Clean(text))
}

func (t *operatorTerminal) update(text string) {
	t.printing.Lock()
	defer t.printing.Unlock()
	if !t.isAsking.Load() {
		t.status.update("%s", text)
	}
}

func (t *operatorTerminal) Tell(text string) { t.app.warn("\a\n>>> %s\n\n", document.Clean(text)) }

func (t *operatorTerminal) Ask(ctx context.Context, text string) error {
	_, err := t.readLine(ctx, text)
	return err
}

func (t *operatorTerminal) readLine(ctx context.Context, question string) (string, error) {
	t.asking.Lock()
	defer t.asking.Unlock()
	t.isAsking.Store(true)
	defer t.isAsking.Store(false)
	t.app.warn("\a\n>>> %s ", document.Clean(question))
	select {
	case line, isOpen := <-t.lines():
		if !isOpen {
			return "", errors.New("the terminal has closed its input")
		}
		return strings.TrimSpace(line), nil
	case <-ctx.Done():
		return "", errors.New("interrupted")
	}
}

// confirm returns nil if the flag names the cluster, or if the person agrees.
func (t *operatorTerminal) confirm(ctx context.Context, clusterID, confirmed string) error {
	flag := "--confirm=" + shellQuote(document.Clean(clusterID)) // an id can begin with a dash
	switch {
	case confirmed == clusterID:
		return nil
	case confirmed != "":
		return fmt.Errorf("--confirm names the cluster %q, but this is another one, so nothing was changed; to run on it, add %s",
			confirmed, flag)
	case !t.hasPerson:
		return errors.New("nothing was changed; to run this plan without a terminal, add " + flag)
	}
	answer, err := t.readLine(ctx, "To run this plan, type yes:")
	if err == nil && !strings.EqualFold(answer, "yes") {
		return errors.New("nothing was changed")
	}
	return err
}
