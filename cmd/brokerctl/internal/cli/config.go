package cli

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

func (a *App) configCommand() *cobra.Command {
	return group("config", "Read and change the configuration of brokers and topics",
		a.shows(a.configGetCommand(), "config get", configView{}),
		a.shows(a.configSetCommand(), "config set", topicResults{}))
}

// parseResource reads "topic/orders", "group/billing", "broker/1" and "brokers".
func parseResource(text string) (ops.Resource, error) {
	kind, name, ok := strings.Cut(text, "/")
	switch {
	case text == "brokers":
		return ops.Resource{Kind: kmsg.ConfigResourceTypeBroker}, nil
	case ok && kind == "topic" && name != "":
		return ops.Resource{Kind: kmsg.ConfigResourceTypeTopic, Name: name}, nil
	case ok && kind == "group" && name != "":
		return ops.Resource{Kind: kmsg.ConfigResourceTypeGroupConfig, Name: name}, nil
	case ok && kind == "broker":
		if _, err := strconv.ParseInt(name, 10, 32); err != nil {
			return ops.Resource{}, problem.Input("%q: a broker is named by its id, as in broker/1", text)
		}
		return ops.Resource{Kind: kmsg.ConfigResourceTypeBroker, Name: name}, nil
	}
	return ops.Resource{}, problem.Input("%q has no configuration; write topic/NAME, group/NAME, broker/ID or brokers (the defaults of all)", text)
}

func (a *App) completeResources(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	return a.fromCluster(func(s *session) ([]string, error) {
		metadata, err := s.admin.Metadata(s.ctx)
		out := []string{"brokers"}
		for _, b := range metadata.Brokers {
			out = append(out, fmt.Sprintf("broker/%d", b.NodeID))
		}
		for _, name := range metadata.Topics.Names() {
			out = append(out, "topic/"+name)
		}
		// Only for the suggestion: who may not list groups completes the others.
		if groups, listErr := s.admin.ListGroups(s.ctx); listErr == nil {
			for _, name := range groups.Groups() {
				out = append(out, "group/"+name)
			}
		}
		return out, err
	})(cmd, args, word)
}

type configView struct {
	Resource   string          `json:"resource" doc:"the resource that the configuration belongs to"`
	Properties []ops.ConfigRow `json:"properties" doc:"the properties by name"`
}

func (v configView) Text(t *show.Text) {
	t.Table(v.Properties, v.Resource+": every property has its default; --all shows them")
}

func (a *App) configGetCommand() *cobra.Command {
	var all bool
	var r ops.Resource
	cmd := &cobra.Command{
		Use: "get topic/NAME|group/NAME|broker/ID|brokers [PROPERTY...]", Short: "Show the properties that were set, or the ones named",
		Args: atLeastOne("topic/NAME|group/NAME|broker/ID|brokers"), ValidArgsFunction: a.completeResources,
		Example: "  brokerctl config get broker/1\n  brokerctl config get topic/orders retention.ms\n  brokerctl config get topic/orders --all --format wide",
		RunE: a.prepared(func(args []string) (err error) {
			r, err = parseResource(args[0])
			return err
		}, func(s *session, args []string) error {
			rows, err := s.DescribeConfig(r.Kind, r.Name)
			if err != nil {
				return err
			}
			view := configView{Resource: r.String(), Properties: rows}
			switch names := args[1:]; {
			case len(names) > 0:
				if view.Properties, err = ops.NamedConfigs(rows, names); err != nil {
					return err
				}
			case !all:
				view.Properties = ops.SetOnly(rows)
			}
			return s.show(view)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "also show properties that have their default")
	return cmd
}

// configChange is what to change about a configuration.
type configChange struct {
	set, remove, appended, subtracted []string
	dry                               bool
}

func (f *configChange) addTo(cmd *cobra.Command) {
	set := cmd.Flags()
	set.SortFlags = false
	set.StringArrayVarP(&f.set, "set", "s", nil, "`key=value` to set; may be repeated")
	set.StringArrayVarP(&f.remove, "delete", "d", nil, "`key` to reset to its default; may be repeated")
	set.StringArrayVar(&f.appended, "append", nil, "`key=value` to append to a list property")
	set.StringArrayVar(&f.subtracted, "subtract", nil, "`key=value` to remove from a list property")
	set.BoolVar(&f.dry, "dry-run", false, "validate the request without changing anything")
	addConfirmFlag(cmd)
}

func (f *configChange) changes() ([]kadm.AlterConfig, error) {
	var out []kadm.AlterConfig
	for _, part := range []struct {
		flag  string
		op    kadm.IncrementalOp
		words []string
	}{{"--set", kadm.SetConfig, f.set}, {"--append", kadm.AppendConfig, f.appended}, {"--subtract", kadm.SubtractConfig, f.subtracted}} {
		pairs, err := keyValues(part.flag, part.words)
		if err != nil {
			return nil, err
		}
		for _, pair := range pairs {
			out = append(out, kadm.AlterConfig{Op: part.op, Name: pair[0], Value: &pair[1]})
		}
	}
	for _, key := range f.remove {
		out = append(out, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: key})
	}
	if len(out) == 0 {
		return nil, problem.Input("nothing to change; give --set key=value or --delete key")
	}
	return out, nil
}

// exist finds names to unset that no topic has: clusters say yes to any.
func (f *configChange) exist(s *session, topic string) error {
	if len(f.remove) == 0 {
		return nil
	}
	rows, err := s.DescribeConfig(kmsg.ConfigResourceTypeTopic, topic)
	if err == nil {
		_, err = ops.NamedConfigs(rows, f.remove)
	}
	return err
}

func describeChanges(changes []kadm.AlterConfig) string {
	var parts []string
	for _, c := range changes {
		if c.Op == kadm.DeleteConfig {
			parts = append(parts, c.Name+" unset")
			continue
		}
		operator := map[kadm.IncrementalOp]string{kadm.SetConfig: "=", kadm.AppendConfig: "+=", kadm.SubtractConfig: "-="}[c.Op]
		parts = append(parts, c.Name+operator+secret.Value(c.Name, *c.Value))
	}
	return strings.Join(parts, ", ")
}

func (a *App) configSetCommand() *cobra.Command {
	var f configChange
	var r ops.Resource
	var changes []kadm.AlterConfig
	cmd := &cobra.Command{
		Use: "set topic/NAME|group/NAME|broker/ID|brokers [KEY=VALUE...]", Short: "Set and unset properties",
		Args: atLeastOne("topic/NAME|group/NAME|broker/ID|brokers"), ValidArgsFunction: a.completeResources,
		Example: "  brokerctl config set brokers log.retention.ms=86400000 --confirm brokers\n" +
			"  brokerctl config set topic/orders --delete retention.ms --dry-run\n" +
			"  brokerctl config set group/workers share.auto.offset.reset=earliest",
		RunE: a.prepared(func(args []string) (err error) {
			if r, err = parseResource(args[0]); err != nil {
				return err
			}
			f.set = append(f.set, args[1:]...)
			changes, err = f.changes()
			return err
		}, func(s *session, _ []string) error {
			if r.Kind == kmsg.ConfigResourceTypeTopic {
				if err := f.exist(s, r.Name); err != nil {
					return err
				}
			}
			if _, err := s.Alter([]ops.Resource{r}, changes, f.dry); err != nil {
				return err
			}
			return s.showResults(f.dry, []topicResult{{r.String(), describeChanges(changes)}}, nil)
		}),
	}
	f.addTo(cmd)
	return cmd
}
