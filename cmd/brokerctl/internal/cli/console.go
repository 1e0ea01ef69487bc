package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/console"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

const (
	consolePasswordVariable = "BROKERCTL_CONSOLE_PASSWORD"
	consoleRefreshMin       = 200 * time.Millisecond
	// consoleReadTimeout bounds how long a browser may take to send a request.
	consoleReadTimeout = time.Minute
)

type consoleFlags struct {
	listen, passwordFile string
	refresh              durationFlag
	options              console.Options
}

func (a *App) consoleCommand() *cobra.Command {
	f := consoleFlags{refresh: durationFlag{2 * time.Second, true}}
	cmd := &cobra.Command{
		Use: "console", Short: "Serve a web console for the cluster", Args: exactly(),
		Long: `Serve a web console until Ctrl-C: health, topics, records, groups, and what the loss
of a zone or broker would do. It has the permissions of this connection's user.
To listen beyond loopback it needs a password, in a file or in
` + consolePasswordVariable + `. It serves plain HTTP, so put a TLS proxy in front of it.
Without a password, only the printed address with its token opens the console.`,
		Example: "  brokerctl console --brokers localhost:9092\n  brokerctl console --read-only --listen :8080 --password-file secret --allow-host kafka.example.com",
		RunE:    a.prepared(func([]string) error { return f.check(a.Env) }, func(s *session, _ []string) error { return s.serveConsole(&f) }),
	}
	set := cmd.Flags()
	set.SortFlags = false
	set.StringVar(&f.listen, "listen", "127.0.0.1:8080", "`host:port` to serve on; port 0 picks a free one")
	set.BoolVar(&f.options.ReadOnly, "read-only", false, "refuse every change")
	set.StringVar(&f.passwordFile, "password-file", "", "`file` whose first line is the password that browsers must give")
	set.StringSliceVar(&f.options.Hosts, "allow-host", nil, "another DNS `name` under which browsers reach the console; may be repeated")
	set.Var(&f.refresh, "refresh", "pause between two polls of the cluster")
	return cmd
}

// check completes the options from the flags.
func (f *consoleFlags) check(env func(string) string) error {
	host, _, err := net.SplitHostPort(f.listen)
	if err != nil {
		return problem.Input("--listen %q: write host:port, such as 127.0.0.1:8080", f.listen)
	}
	if f.options.Refresh = f.refresh.duration; f.options.Refresh < consoleRefreshMin {
		return problem.Input("--refresh %s: the least is %s", &f.refresh, consoleRefreshMin)
	}
	if f.options.Password = env(consolePasswordVariable); f.passwordFile != "" {
		if f.options.Password, err = connect.ReadSecret(f.passwordFile); err != nil {
			return problem.Input("--password-file: %w", err)
		}
	}
	for i, name := range f.options.Hosts {
		if link, err := url.Parse(name); err == nil && link.Host != "" {
			name = link.Host
		}
		f.options.Hosts[i] = (&url.URL{Host: name}).Hostname()
	}
	if f.options.Public = !loopback.IsHost(host); !f.options.Public {
		return nil
	}
	if f.options.Password == "" {
		return problem.Input("--listen %s can be reached from other machines, so it needs a password: give --password-file or set %s", f.listen, consolePasswordVariable)
	}
	if host != "" {
		f.options.Hosts = append(f.options.Hosts, host)
	}
	if name, err := os.Hostname(); err == nil {
		f.options.Hosts = append(f.options.Hosts, name)
	}
	return nil
}

func (s *session) serveConsole(f *consoleFlags) error {
	listener, err := net.Listen("tcp", f.listen)
	if err != nil {
		return problem.Input("%w; choose another address with --listen", err)
	}
	ctx, stop := context.WithCancel(s.ctx)
	defer stop()
	web := console.New(ctx, s.client, f.options)
	server := &http.Server{Handler: web.Handler(), ReadTimeout: consoleReadTimeout}
	context.AfterFunc(ctx, func() { _ = server.Close() }) // Serve reports what matters
	go web.Poll()

	at := listener.Addr().(*net.TCPAddr)
	address := at.String()
	if at.IP.IsUnspecified() {
		address = net.JoinHostPort("localhost", strconv.Itoa(at.Port))
	}
	if _, err := fmt.Fprintf(s.Stdout, "%s\n", web.URL(address)); err != nil {
		return errors.Join(fmt.Errorf("print to stdout: %w", err), listener.Close())
	}
	s.note("The console is at the address above. Ctrl-C stops it.")
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return problem.Input("serve the console: %w", err)
	}
	return nil
}
