package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/logdirs"
)

const importHelp = `import copies the logs of topics from one data directory into another. Each directory
may be brokerd's or Apache Kafka's, and both nodes must be stopped.

Create the topics in the target cluster first, with the same number of partitions and
the configs that you want, and leave them empty. Records keep their offsets and
timestamps, but lose their producer ids and leader epochs. Every batch is verified.

For a topic with several replicas, import the same directory into every node that has a
replica before you start any of them.`

func (a *App) importCommand() *cobra.Command {
	var i logdirs.Import
	cmd := &cobra.Command{
		Use:   "import --from DIRECTORY --into DIRECTORY TOPIC...",
		Short: "Copy topics from a data directory of Apache Kafka or of another node",
		Long:  importHelp,
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, topics []string) error {
			i.Topics = topics
			return i.Run(func(done logdirs.Imported) {
				// Whoever reads this learns nothing if it cannot be written.
				_, _ = fmt.Fprintf(a.Stdout, "%s offsets %d to %d, %d segments, %d bytes\n",
					done.Partition, done.Start, done.End, done.Segments, done.Bytes)
				if done.Cut != "" {
					_, _ = fmt.Fprintf(a.Stderr, "brokerd: the log of %s ends at offset %d: %s\n", done.Partition, done.End, done.Cut)
				}
			})
		},
	}
	cmd.Flags().StringVar(&i.From, "from", "", "the data `directory` to copy from")
	cmd.Flags().StringVar(&i.Into, "into", "", "the data `directory` to copy into; its topics must be empty")
	for _, flag := range []string{"from", "into"} {
		if err := cmd.MarkFlagRequired(flag); err != nil {
			panic(err) // the flag has just been made
		}
	}
	return cmd
}
