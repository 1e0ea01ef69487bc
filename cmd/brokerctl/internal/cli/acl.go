package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) aclCommand() *cobra.Command {
	return group("acl", "List, create and delete ACLs",
		a.shows(a.aclListCommand(), "acl list", aclList{}),
		a.shows(a.aclCreateCommand(), "acl create", aclList{}),
		a.shows(a.aclDeleteCommand(), "acl delete", aclList{}))
}

type aclRow struct {
	Principal  string `json:"principal" head:"PRINCIPAL" doc:"the principal, such as User:alice"`
	Permission string `json:"permission" head:"PERMISSION" doc:"ALLOW or DENY"`
	Operation  string `json:"operation" head:"OPERATION" doc:"the operation, such as READ"`
	Resource   string `json:"resource" head:"RESOURCE" doc:"TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN or USER"`
	Name       string `json:"name" head:"NAME" doc:"name of the resource, or its prefix"`
	Pattern    string `json:"pattern" head:"PATTERN" doc:"LITERAL or PREFIXED"`
	Host       string `json:"host" head:"HOST" wide:"yes" doc:"the client address; * is any"`
}

type aclList struct {
	Dry  bool     `json:"dryRun" doc:"whether nothing was changed"`
	ACLs []aclRow `json:"acls" doc:"the ACLs by principal and resource"`
}

func (l aclList) Text(t *show.Text) {
	if l.Dry {
		t.Line("dry run; this would be deleted:")
	}
	t.Table(l.ACLs, "no ACL")
}

func (l *aclList) sort() {
	sortBy(l.ACLs, func(r aclRow) string {
		return strings.Join([]string{r.Principal, r.Resource, r.Name, r.Pattern, r.Operation, r.Permission, r.Host}, "\x00")
	})
}

// aclOperations are the words of --operation.
var aclOperations = []string{"read", "write", "create", "delete", "alter", "describe", "describe-configs", "alter-configs", "cluster-action", "idempotent-write", "all"}

// aclFlags describe ACLs, to create or to find.
type aclFlags struct {
	allow, deny, hosts, operations []string
	topics, groups, ids            []string
	cluster                        bool
	pattern                        choiceFlag
}

func (f *aclFlags) addTo(cmd *cobra.Command, patterns ...string) {
	set := cmd.Flags()
	set.SortFlags = false
	f.pattern = choiceFlag{patterns[0], patterns}
	set.StringSliceVar(&f.allow, "allow", nil, "`users` to allow, such as alice,User:bob; * for all")
	set.StringSliceVar(&f.deny, "deny", nil, "`users` to deny; a denial overrides any permission")
	set.StringSliceVar(&f.hosts, "host", nil, "client `addresses`; the default is any")
	set.StringSliceVar(&f.operations, "operation", nil, "the `operations`, separated by commas: read, write, create, delete, alter, describe, describe-configs, alter-configs, cluster-action, idempotent-write or all")
	set.StringSliceVar(&f.topics, "topic", nil, "`names` of topics; * for all")
	set.StringSliceVar(&f.groups, "group", nil, "`names` of groups; * for all")
	set.StringSliceVar(&f.ids, "transactional-id", nil, "the transactional `ids`; * for all")
	set.BoolVar(&f.cluster, "cluster", false, "the cluster itself")
	set.Var(&f.pattern, "pattern", "how names match: prefixed matches every name that starts with them")
	completeFlag(cmd, "operation", words(aclOperations...))
	completeFlag(cmd, "pattern", words(patterns...))
}

// patterns are the words of --pattern.
var patterns = map[string]kadm.ACLPattern{
	"literal": kadm.ACLPatternLiteral, "prefixed": kadm.ACLPatternPrefixed, "any": kadm.ACLPatternAny, "match": kadm.ACLPatternMatch,
}

// builder turns the flags into what kadm wants. For a search what is left out
// means any.
func (f *aclFlags) builder(search bool) (*kadm.ACLBuilder, error) {
	var operations []kadm.ACLOperation
	for _, word := range f.operations {
		operation, err := kmsg.ParseACLOperation(strings.ReplaceAll(word, "-", "_"))
		if err != nil {
			return nil, problem.Input("--operation: unknown %q%s", word, problem.Nearest(word, aclOperations, "brokerctl acl create --help lists them"))
		}
		operations = append(operations, operation)
	}
	b := kadm.NewACLs().ResourcePatternType(patterns[f.pattern.value])
	nothing := len(f.topics)+len(f.groups)+len(f.ids) == 0 && !f.cluster
	if search && nothing {
		b.AnyResource()
	}
	b.MaybeTopics(f.topics...).MaybeGroups(f.groups...).MaybeTransactionalIDs(f.ids...).MaybeClusters(f.cluster)
	if search && len(operations) == 0 {
		operations = []kadm.ACLOperation{kadm.OpAny}
	}
	b.Operations(operations...)
	if search && len(f.allow)+len(f.deny) == 0 {
		b.Allow().AllowHosts(f.hosts...).Deny().DenyHosts(f.hosts...)
		return b, nil
	}
	if len(f.allow) > 0 {
		b.Allow(principals(f.allow)...).AllowHosts(f.hosts...)
	}
	if len(f.deny) > 0 {
		b.Deny(principals(f.deny)...).DenyHosts(f.hosts...)
	}
	return b, nil
}

// principals adds the type that Kafka's own users have.
func principals(names []string) []string {
	out := make([]string, len(names))
	for i, name := range names {
		out[i] = name
		if !strings.Contains(name, ":") {
			out[i] = "User:" + name
		}
	}
	return out
}

func (a *App) aclListCommand() *cobra.Command {
	var f aclFlags
	var b *kadm.ACLBuilder
	cmd := &cobra.Command{
		Use: "list", Short: "List all ACLs, or those that match the flags", Args: exactly(),
		RunE: a.prepared(func([]string) (err error) {
			b, err = f.builder(true)
			return err
		}, func(s *session, _ []string) error {
			list, err := s.findACLs(b)
			if err != nil {
				return err
			}
			return s.show(list)
		}),
	}
	f.addTo(cmd, "any", "literal", "prefixed", "match")
	return cmd
}

func (s *session) findACLs(b *kadm.ACLBuilder) (*aclList, error) {
	results, err := s.admin.DescribeACLs(s.ctx, b)
	if err != nil {
		return nil, ops.Refusal("list ACLs", err, "")
	}
	list := &aclList{ACLs: []aclRow{}}
	seen := map[aclRow]bool{}
	for _, r := range results {
		if r.Err != nil {
			return nil, ops.Refusal("list ACLs", r.Err, r.ErrMessage)
		}
		for _, d := range r.Described {
			row := aclRow{d.Principal, d.Permission.String(), d.Operation.String(), d.Type.String(), d.Name, d.Pattern.String(), d.Host}
			if !seen[row] {
				seen[row] = true
				list.ACLs = append(list.ACLs, row)
			}
		}
	}
	list.sort()
	return list, nil
}

func (a *App) aclCreateCommand() *cobra.Command {
	var f aclFlags
	var b *kadm.ACLBuilder
	cmd := &cobra.Command{
		Use: "create", Short: "Allow or deny access", Args: exactly(),
		Long:    "Create one ACL for each combination of the given users, operations and resources.\nSeparate several values of a flag with commas.",
		Example: "  brokerctl acl create --allow alice --operation read,describe --topic orders --group billing\n  brokerctl acl create --allow app --operation all --topic app- --pattern prefixed",
		RunE: a.prepared(func([]string) (err error) {
			if len(f.allow)+len(f.deny) == 0 || len(f.operations) == 0 || len(f.topics)+len(f.groups)+len(f.ids) == 0 && !f.cluster {
				return problem.Input("give a user (--allow or --deny), an --operation and a resource (--topic, --group, --transactional-id or --cluster)")
			}
			if b, err = f.builder(false); err != nil {
				return err
			}
			if err := b.ValidateCreate(); err != nil {
				return problem.Input("%w", err)
			}
			return nil
		}, func(s *session, _ []string) error {
			results, err := s.admin.CreateACLs(s.ctx, b)
			if err != nil {
				return ops.Refusal("create ACLs", err, "")
			}
			list := &aclList{ACLs: []aclRow{}}
			for _, r := range results {
				if r.Err != nil {
					s.fail(ops.Refusal("create ACL for "+r.Principal+" on "+r.Name, r.Err, r.ErrMessage))
					continue
				}
				list.ACLs = append(list.ACLs, aclRow{r.Principal, r.Permission.String(), r.Operation.String(), r.Type.String(), r.Name, r.Pattern.String(), r.Host})
			}
			if len(list.ACLs) == 0 {
				return nil
			}
			list.sort()
			return s.show(list)
		}),
	}
	f.addTo(cmd, "literal", "prefixed")
	return cmd
}

func (a *App) aclDeleteCommand() *cobra.Command {
	var f aclFlags
	var b *kadm.ACLBuilder
	var dry bool
	cmd := &cobra.Command{
		Use: "delete", Short: "Delete the ACLs that match the flags", Args: exactly(),
		Long: "Delete all ACLs that match the flags. An omitted flag matches anything, and at least\none flag is required. " +
			"--dry-run lists the matches without deleting them.",
		Example: "  brokerctl acl delete --allow alice --topic orders --dry-run",
		RunE: a.prepared(func([]string) (err error) {
			if len(f.allow)+len(f.deny)+len(f.operations)+len(f.topics)+len(f.groups)+len(f.ids)+len(f.hosts) == 0 && !f.cluster {
				return problem.Input("that would delete every ACL; select some with --allow, --deny, --operation, --topic, --group, " +
					"--transactional-id, --cluster or --host")
			}
			b, err = f.builder(true)
			return err
		}, func(s *session, _ []string) error {
			list, err := s.findACLs(b)
			if err != nil {
				return err
			}
			list.Dry = dry
			if !dry && len(list.ACLs) > 0 {
				results, err := s.admin.DeleteACLs(s.ctx, b)
				if err != nil {
					return ops.Refusal("delete ACLs", err, "")
				}
				for _, r := range results {
					if r.Err != nil {
						return ops.Refusal("delete ACLs", r.Err, r.ErrMessage)
					}
					for _, d := range r.Deleted {
						if d.Err != nil {
							return ops.Refusal("delete ACL for "+d.Principal+" on "+d.Name, d.Err, d.ErrMessage)
						}
					}
				}
			}
			return s.show(list)
		}),
	}
	f.addTo(cmd, "any", "literal", "prefixed", "match")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "list the matching ACLs without deleting them")
	return cmd
}
