package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/devca"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

const envHelp = `env prints the variables that connect a client to a dev-cluster, under the names
that Heroku's Kafka add-on uses:

  KAFKA_URL              kafka://host:port,... or, with TLS, kafka+ssl://host:port,...
  KAFKA_TRUSTED_CERT     the CA's certificate, in PEM
  KAFKA_CLIENT_CERT      the client's certificate
  KAFKA_CLIENT_CERT_KEY  the client's private key

The last three exist only for a cluster that was created with --tls. The output then
contains a private key: keep it out of logs and version control.`

func (a *App) envCommand() *cobra.Command {
	var data, format string
	cmd := &cobra.Command{
		Use: "env", Short: "Print the variables that connect a client to a dev-cluster", Long: envHelp, Args: cobra.NoArgs,
		Example: "  eval \"$(brokerd env)\"\n  brokerd env --format dotenv > .env",
		RunE:    func(*cobra.Command, []string) error { return a.env(data, format) },
	}
	cmd.Flags().StringVar(&data, "data", defaultClusterDir, "the dev-cluster's `directory`")
	cmd.Flags().StringVar(&format, "format", "shell", "output `format`: shell, or dotenv for a .env file")
	completeWith(cmd, "format", "shell", "dotenv")
	return cmd
}

func (a *App) env(data, format string) error {
	if format != "shell" && format != "dotenv" {
		return fmt.Errorf("--format %s: expected shell or dotenv", format)
	}
	members, err := readMembers(data)
	if err != nil {
		return err
	}
	if len(members) == 0 {
		return fmt.Errorf("%s holds no dev-cluster: start one with brokerd dev-cluster, or name its directory with --data", data)
	}
	var text strings.Builder
	set := func(name, value string) {
		if format == "shell" {
			fmt.Fprintf(&text, "export %s=%s\n", name, textlayout.ShellWord(value))
		} else { // PEM and URLs have no quote, backslash or dollar sign
			fmt.Fprintf(&text, "%s=\"%s\"\n", name, value)
		}
	}
	scheme := "kafka://"
	if members[0].tls {
		scheme = "kafka+ssl://"
	}
	set("KAFKA_URL", scheme+strings.Join(addresses(members), ","+scheme))
	for _, v := range [][2]string{{"KAFKA_TRUSTED_CERT", devca.CAFile}, {"KAFKA_CLIENT_CERT", devca.ClientFile}, {"KAFKA_CLIENT_CERT_KEY", devca.ClientKeyFile}} {
		switch {
		case members[0].tls:
			content, err := os.ReadFile(filepath.Join(data, tlsDir, v[1]))
			if err != nil {
				return fmt.Errorf("read %s: %w", v[0], err)
			}
			set(v[0], strings.TrimSpace(string(content)))
		case format == "shell": // those of another cluster would turn TLS on
			fmt.Fprintf(&text, "unset %s\n", v[0])
		}
	}
	_, err = io.WriteString(a.Stdout, text.String())
	return err
}

// consoleCommand is the command line that opens the web console on a cluster. certificates
// is devca's directory, or empty without TLS.
func consoleCommand(brokers []string, certificates string) string {
	command := "brokerctl console --brokers " + textlayout.ShellWord(strings.Join(brokers, ","))
	if certificates != "" {
		for _, flag := range [][2]string{{"--tls-ca", devca.CAFile}, {"--tls-cert", devca.ClientFile}, {"--tls-key", devca.ClientKeyFile}} {
			command += " " + flag[0] + " " + textlayout.ShellWord(filepath.Join(certificates, flag[1]))
		}
	}
	return command
}

// completeWith has shell completion offer a flag's values.
func completeWith(cmd *cobra.Command, flag string, values ...string) {
	if err := cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err) // the caller has just made the flag
	}
}
