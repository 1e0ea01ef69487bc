package cli

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

func (a *App) quotaCommand() *cobra.Command {
	return group("quota", "List, set and delete client quotas",
		a.shows(a.quotaListCommand(), "quota list", quotaList{}),
		a.shows(a.quotaSetCommand(), "quota set", quotaList{}),
		a.shows(a.quotaDeleteCommand(), "quota delete", quotaList{}))
}

// quotaUnit is what a quota counts.
type quotaUnit uint8

const (
	perSecond quotaUnit = iota
	bytesPerSecond
	percent
)

// quotas are those that Kafka knows (KIP-13, 124, 546, 599, 612).
var quotas = []struct {
	name string
	unit quotaUnit
	ip   bool // of addresses, the others of users and client ids
}{
	{"producer_byte_rate", bytesPerSecond, false},
	{"consumer_byte_rate", bytesPerSecond, false},
	{"request_percentage", percent, false},
	{"controller_mutation_rate", perSecond, false},
	{"connection_creation_rate", perSecond, true},
}

func unitOf(quota string) quotaUnit {
	for _, q := range quotas {
		if q.name == quota {
			return q.unit
		}
	}
	return perSecond
}

// The types of what has a quota, in Kafka's words.
var entityTypes = []string{"user", "client-id", "ip"}

// wordDefault is how Kafka writes the entity that stands for all without quotas of their own.
const wordDefault = "<default>"

type quotaRow struct {
	User     *string `json:"user" head:"USER" doc:"name of the user, or <default> for those without quotas of their own; null if any"`
	ClientID *string `json:"clientId" head:"CLIENT ID" doc:"client.id, or <default>; null if any"`
	IP       *string `json:"ip" head:"IP" doc:"address, or <default>; null if any"`
	Quota    string  `json:"quota" head:"QUOTA" doc:"Kafka's name of the quota"`
	Value    float64 `json:"value" doc:"bytes per second, percent of one thread's time, or operations per second"`
	Limit    string  `json:"-" head:"LIMIT"`
}

// quotaRows are the rows of one entity.
func quotaRows(entity kadm.ClientQuotaEntity, values []kadm.ClientQuotaValue) (out []quotaRow) {
	row := quotaRow{}
	for _, c := range entity {
		name := wordDefault
		if c.Name != nil {
			name = *c.Name
		}
		switch c.Type {
		case "user":
			row.User = &name
		case "client-id":
			row.ClientID = &name
		case "ip":
			row.IP = &name
		}
	}
	for _, v := range values {
		row.Quota, row.Value, row.Limit = v.Key, v.Value, quotaText(v.Key, v.Value)
		out = append(out, row)
	}
	return out
}

func quotaText(quota string, value float64) string {
	number := strconv.FormatFloat(value, 'f', -1, 64)
	switch unit := unitOf(quota); {
	case unit == percent:
		return number + "%"
	case unit == bytesPerSecond && value == math.Trunc(value) && value < 1<<62:
		return quantity.Format(int64(value), quantity.Sizes) + "/s"
	}
	return number + "/s"
}

// parseQuota reads a limit: bytes a second with a unit or without, 50%, or a number.
func parseQuota(quota, text string) (float64, error) {
	unit, example := unitOf(quota), "10, which means per second"
	var value float64
	var err error
	switch unit {
	case bytesPerSecond:
		var rate int64
		if rate, err = parseByteRate(text); err != nil {
			return 0, problem.Input("%s %q: %w", quota, text, err)
		}
		value, example = float64(rate), "10MB, which means per second"
	case percent:
		value, err = strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
		example = "50%, which means half of one thread's time"
	default:
		value, err = strconv.ParseFloat(strings.TrimSuffix(text, "/s"), 64)
	}
	if err != nil || !(value >= 0) || math.IsInf(value, 0) {
		return 0, problem.Input("%s %q: write it like %s", quota, text, example)
	}
	return value, nil
}

type quotaList struct {
	Dry    bool       `json:"dryRun" doc:"whether nothing was changed"`
	Quotas []quotaRow `json:"quotas" doc:"the quotas by user, client id and address"`
	done   string     // to them
}

func (l quotaList) Text(t *show.Text) {
	switch {
	case l.Dry:
		t.Line("dry run; this would be %s:", l.done)
	case l.done != "":
		t.Line("%s:", l.done)
	}
	t.Table(l.Quotas, "no quota")
}

// entityFlags name what has quotas.
type entityFlags struct {
	names    [3]string // as entityTypes
	defaults []string
}

func (f *entityFlags) addTo(cmd *cobra.Command) {
	set := cmd.Flags()
	set.SortFlags = false
	set.StringVar(&f.names[0], "user", "", "`name` of a user")
	set.StringVar(&f.names[1], "client-id", "", "`client.id` of clients")
	set.StringVar(&f.names[2], "ip", "", "`address` that clients connect from")
	set.StringSliceVar(&f.defaults, "default", nil, "select the default quota of these `types`: user, client-id or ip")
	completeFlag(cmd, "default", words(entityTypes...))
}

// entity is what the flags name; nothing at all is nil.
func (f *entityFlags) entity() (out kadm.ClientQuotaEntity, err error) {
	for _, word := range f.defaults {
		if !slices.Contains(entityTypes, word) {
			return nil, problem.Input("--default: unknown %q%s", word, problem.Nearest(word, entityTypes, "expected "+strings.Join(entityTypes, ", ")))
		}
	}
	for i, kind := range entityTypes {
		isDefault := slices.Contains(f.defaults, kind)
		switch {
		case isDefault && f.names[i] != "":
			return nil, problem.Input("--%s %s and --default %s are both given; keep one", kind, f.names[i], kind)
		case isDefault:
			out = append(out, kadm.ClientQuotaEntityComponent{Type: kind})
		case f.names[i] != "":
			out = append(out, kadm.ClientQuotaEntityComponent{Type: kind, Name: &f.names[i]})
		}
	}
	if len(out) > 1 && out[len(out)-1].Type == "ip" {
		return nil, problem.Input("an address quota cannot be combined with a user or a client id")
	}
	return out, nil
}

// named is an entity that must be there.
func (f *entityFlags) named() (kadm.ClientQuotaEntity, error) {
	entity, err := f.entity()
	if err == nil && len(entity) == 0 {
		return nil, problem.Input("select an entity with --user, --client-id, --ip or --default")
	}
	return entity, err
}

// checkQuota refuses a quota that Kafka does not know, or not for such an entity.
func checkQuota(name string, entity kadm.ClientQuotaEntity) error {
	ofAddress := entity[0].Type == "ip"
	var known []string
	for _, q := range quotas {
		if q.name == name && q.ip != ofAddress {
			return problem.Input("%s is not a quota of a %s", name, entity[0].Type)
		}
		if q.ip == ofAddress {
			known = append(known, q.name)
		}
	}
	if !slices.Contains(known, name) {
		return problem.Input("unknown quota %q%s", name, problem.Nearest(name, known, "expected one of "+strings.Join(known, ", ")))
	}
	return nil
}

func completeQuotas(suffix string) completion {
	var names []string
	for _, q := range quotas {
		names = append(names, q.name+suffix)
	}
	return words(names...)
}

func (a *App) quotaListCommand() *cobra.Command {
	var f entityFlags
	var entity kadm.ClientQuotaEntity
	cmd := &cobra.Command{
		Use: "list", Short: "List all quotas, or those of one user, client id or address", Args: exactly(),
		Example: "  brokerctl quota list\n  brokerctl quota list --user alice",
		RunE: a.prepared(func([]string) (err error) {
			entity, err = f.entity()
			return err
		}, func(s *session, _ []string) error {
			rows, err := s.quotasOf(entity, false)
			if err != nil {
				return err
			}
			return s.show(quotaList{Quotas: rows})
		}),
	}
	f.addTo(cmd)
	return cmd
}

// quotasOf finds the quotas of an entity alone, or of all that it is part of.
func (s *session) quotasOf(entity kadm.ClientQuotaEntity, alone bool) ([]quotaRow, error) {
	var wanted []kadm.DescribeClientQuotaComponent
	for _, c := range entity {
		match := kmsg.QuotasMatchTypeExact
		if c.Name == nil {
			match = kmsg.QuotasMatchTypeDefault
		}
		wanted = append(wanted, kadm.DescribeClientQuotaComponent{Type: c.Type, MatchName: c.Name, MatchType: match})
	}
	described, err := s.admin.DescribeClientQuotas(s.ctx, alone, wanted)
	if err != nil {
		return nil, ops.Refusal("list quotas", err, "")
	}
	rows := []quotaRow{}
	for _, d := range described {
		rows = append(rows, quotaRows(d.Entity, d.Values)...)
	}
	word := func(s *string) string {
		if s == nil {
			return ""
		}
		return *s
	}
	slices.SortFunc(rows, func(x, y quotaRow) int {
		return cmp.Or(cmp.Compare(word(x.User), word(y.User)), cmp.Compare(word(x.ClientID), word(y.ClientID)),
			cmp.Compare(word(x.IP), word(y.IP)), cmp.Compare(x.Quota, y.Quota))
	})
	return rows, nil
}

func (s *session) alterQuotas(entity kadm.ClientQuotaEntity, changes []kadm.AlterClientQuotaOp, dry bool) error {
	alter := s.admin.AlterClientQuotas
	if dry {
		alter = s.admin.ValidateAlterClientQuotas
	}
	attempted := "change the quotas of " + strings.Trim(entity.String(), "{}")
	altered, err := alter(s.ctx, []kadm.AlterClientQuotaEntry{{Entity: entity, Ops: changes}})
	if err != nil {
		return ops.Refusal(attempted, err, "")
	}
	for _, e := range altered {
		if e.Err != nil {
			return ops.Refusal(attempted, e.Err, e.ErrMessage)
		}
	}
	return nil
}

func (a *App) quotaSetCommand() *cobra.Command {
	var f entityFlags
	var dry bool
	var entity kadm.ClientQuotaEntity
	var values []kadm.ClientQuotaValue
	cmd := &cobra.Command{
		Use: "set QUOTA=LIMIT...", Short: "Set quotas of a user, a client id, a pair of both, or an address",
		Args: atLeastOne("QUOTA=LIMIT"), ValidArgsFunction: completeQuotas("="),
		Long: `Set quotas of a user, a client id, a pair of both, or an address. Each broker enforces
a quota separately, on the total of all matching clients, and throttles them when they
exceed it. The most specific quota applies: user and client id, then user, then client
id, each followed by its default.

  producer_byte_rate        bytes written per second, such as 10MB
  consumer_byte_rate        bytes read per second
  request_percentage        time of request handlers and network threads; 100% is one thread
  controller_mutation_rate  partitions created and deleted per second, in the whole cluster
  connection_creation_rate  connections per second from one address`,
		Example: "  brokerctl quota set --client-id reports consumer_byte_rate=10MB\n  brokerctl quota set --user alice --default client-id producer_byte_rate=1MB request_percentage=50%\n  brokerctl quota set --default ip connection_creation_rate=20",
		RunE: a.prepared(func(args []string) (err error) {
			if entity, err = f.named(); err != nil {
				return err
			}
			pairs, err := keyValues("quota", args)
			if err != nil {
				return err
			}
			for _, pair := range pairs {
				if err := checkQuota(pair[0], entity); err != nil {
					return err
				}
				value, err := parseQuota(pair[0], pair[1])
				if err != nil {
					return err
				}
				values = append(values, kadm.ClientQuotaValue{Key: pair[0], Value: value})
			}
			return nil
		}, func(s *session, _ []string) error {
			var changes []kadm.AlterClientQuotaOp
			for _, v := range values {
				changes = append(changes, kadm.AlterClientQuotaOp{Key: v.Key, Value: v.Value})
			}
			if err := s.alterQuotas(entity, changes, dry); err != nil {
				return err
			}
			return s.show(quotaList{dry, quotaRows(entity, values), "set"})
		}),
	}
	f.addTo(cmd)
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	return cmd
}

func (a *App) quotaDeleteCommand() *cobra.Command {
	var f entityFlags
	var dry bool
	var entity kadm.ClientQuotaEntity
	cmd := &cobra.Command{
		Use: "delete [QUOTA...]", Short: "Delete all quotas of a user, client id or address, or only the ones listed",
		ValidArgsFunction: completeQuotas(""),
		Example:           "  brokerctl quota delete --client-id reports consumer_byte_rate\n  brokerctl quota delete --user alice --default client-id",
		RunE: a.prepared(func([]string) (err error) {
			entity, err = f.named()
			return err
		}, func(s *session, names []string) error {
			rows, err := s.quotasOf(entity, true)
			if err != nil {
				return err
			}
			there := func(name string) bool {
				return slices.ContainsFunc(rows, func(r quotaRow) bool { return r.Quota == name })
			}
			whose := strings.Trim(entity.String(), "{}")
			for _, name := range names {
				if !there(name) {
					return problem.Missing("%s has no quota %s; brokerctl quota list shows those that are set", whose, name)
				}
			}
			if len(rows) == 0 {
				return problem.Missing("%s has no quota; brokerctl quota list shows those that are set", whose)
			}
			if len(names) > 0 {
				rows = slices.DeleteFunc(rows, func(r quotaRow) bool { return !slices.Contains(names, r.Quota) })
			}
			var changes []kadm.AlterClientQuotaOp
			for _, r := range rows {
				changes = append(changes, kadm.AlterClientQuotaOp{Key: r.Quota, Remove: true})
			}
			if err := s.alterQuotas(entity, changes, dry); err != nil {
				return err
			}
			return s.show(quotaList{dry, rows, "deleted"})
		}),
	}
	f.addTo(cmd)
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	return cmd
}
