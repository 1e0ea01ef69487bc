package cli

import (
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

type offsetReset struct {
	Group      string         `json:"group" doc:"name of the group"`
	Dry        bool           `json:"dryRun" doc:"whether nothing was changed"`
	Partitions []ops.ResetRow `json:"partitions" doc:"the partitions whose offsets are set"`
}

func (v offsetReset) Text(t *show.Text) {
	if v.Dry {
		t.Line("dry run; this would be the result:")
	}
	t.Table(v.Partitions, "no partition")
}

// resetFlags say where the offsets go and of which partitions.
type resetFlags struct {
	earliest, latest bool
	offset           string
	shift            string
	ago              durationFlag
	moment           string
	topics           []string
	dry              bool

	// What check has read of them.
	reset ops.Reset
}

func (f *resetFlags) addTo(cmd *cobra.Command) {
	set := cmd.Flags()
	set.SortFlags = false
	set.BoolVar(&f.earliest, "to-earliest", false, "to the earliest offset")
	set.BoolVar(&f.latest, "to-latest", false, "to the latest offset, skipping all existing records")
	set.StringVar(&f.offset, "to-offset", "", "to this `offset`, or the nearest one that exists")
	set.StringVar(&f.shift, "shift-by", "", "by this `number` of records; a negative number moves back")
	set.Var(&f.ago, "by-duration", "to the first record younger than this, such as 36h")
	set.StringVar(&f.moment, "to-datetime", "", "to the first record at or after this `time`, such as 2026-01-31T15:04:05Z")
	set.StringArrayVar(&f.topics, "topic", nil, "only this `topic[:partitions]`, such as orders or orders:0,2-4; may be repeated")
	set.BoolVar(&f.dry, "dry-run", false, "show the new offsets without committing them")
	addConfirmFlag(cmd)
}

// check wants exactly one target, and reads it.
func (f *resetFlags) check(now time.Time) (err error) {
	given := 0
	for _, is := range []bool{f.earliest, f.latest, f.offset != "", f.shift != "", f.ago.given, f.moment != ""} {
		if is {
			given++
		}
	}
	if given != 1 {
		return problem.Input("give exactly one of --to-earliest, --to-latest, --to-offset, --shift-by, --by-duration and --to-datetime")
	}
	if f.reset.Topics, err = ops.ChosenTopics(f.topics); err != nil {
		return err
	}
	switch {
	case f.earliest:
		f.reset.Target.From = ops.FromStart
	case f.latest:
		f.reset.Target.From = ops.FromEnd
	case f.offset != "":
		number, err := strconv.ParseUint(f.offset, 10, 63)
		if err != nil {
			return problem.Input("--to-offset %q: write a number; the other --to flags and --shift-by are relative", f.offset)
		}
		f.reset.Target.Number = int64(number)
	case f.shift != "":
		f.reset.Shift = new(int64)
		if *f.reset.Shift, err = strconv.ParseInt(f.shift, 10, 64); err != nil {
			return problem.Input("--shift-by %q: write a number such as 100 or -100", f.shift)
		}
	case f.ago.given:
		f.reset.Target = ops.Position{From: ops.FromTime, At: now.Add(-f.ago.duration)}
	default:
		f.reset.Target.From = ops.FromTime
		f.reset.Target.At, err = ops.ParseMoment(f.moment, now)
	}
	return err
}

func (a *App) groupResetOffsetsCommand() *cobra.Command {
	var f resetFlags
	cmd := &cobra.Command{
		Use: "reset-offsets GROUP", Short: "Reset the committed offsets of an empty group", Args: exactly("GROUP"),
		ValidArgsFunction: first(a.completeGroups),
		Long: `Reset the committed offsets of a group that has no members. Without --topic, it resets
every partition that group describe lists. With --topic, a group that does not exist
yet is created as a consumer group. A reset that skips records needs a confirmation.`,
		Example: "  brokerctl group reset-offsets billing --to-datetime 2026-01-31 --dry-run\n  brokerctl group reset-offsets billing --shift-by -100 --topic orders:0",
		RunE: a.prepared(func([]string) error { return f.check(a.Now()) }, func(s *session, args []string) error {
			f.reset.Dry = f.dry
			if target := f.reset.Target; target.From == ops.FromTime {
				s.note("the time is %s", show.Instant(target.At.UnixMilli()))
			}
			rows, err := s.ResetOffsets(args[0], f.reset)
			if err != nil {
				return err
			}
			return s.show(offsetReset{Group: args[0], Dry: f.dry, Partitions: rows})
		}),
	}
	f.addTo(cmd)
	completeFlag(cmd, "topic", a.completeTopics)
	return cmd
}
