package cli

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) featureCommand() *cobra.Command {
	return group("feature", "List and change the cluster's feature levels",
		a.shows(a.featureListCommand(), "feature list", featureList{}),
		a.shows(a.featureSetCommand(), "feature set", featureList{}))
}

type featureRow struct {
	Name  string `json:"name" head:"FEATURE" doc:"Kafka's name of the feature"`
	Level int16  `json:"level" head:"LEVEL" doc:"the finalized level; 0 means that the feature is off"`
	Min   int16  `json:"min" head:"MIN" doc:"lowest level that the responding broker supports"`
	Max   int16  `json:"max" head:"MAX" doc:"highest level that it supports"`
}

type featureList struct {
	Dry      bool         `json:"dryRun" doc:"whether nothing was changed"`
	Features []featureRow `json:"features" doc:"the features by name"`
}

func (l featureList) Text(t *show.Text) {
	if l.Dry {
		t.Line("dry run; the cluster would accept this change")
	}
	t.Table(l.Features, "no feature")
}

func (a *App) featureListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the features with their levels", Args: exactly(),
		RunE: a.connected(func(s *session, _ []string) error {
			list, err := s.features()
			if err != nil {
				return err
			}
			return s.show(list)
		}),
	}
}

// features asks any broker: what has been agreed on all of them know.
func (s *session) features() (*featureList, error) {
	resp, err := askVersions().RequestWith(s.ctx, s.client)
	if err != nil {
		return nil, err
	}
	if err = kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, err
	}
	list := &featureList{Features: []featureRow{}}
	for _, f := range resp.SupportedFeatures {
		row := featureRow{Name: f.Name, Min: f.MinVersion, Max: f.MaxVersion}
		for _, agreed := range resp.FinalizedFeatures {
			if agreed.Name == f.Name {
				row.Level = agreed.MaxVersionLevel
			}
		}
		list.Features = append(list.Features, row)
	}
	slices.SortFunc(list.Features, func(a, b featureRow) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
}

// The types of an update (KIP-584).
const (
	featureUpgrade   = 1
	featureDowngrade = 2
)

func (a *App) featureSetCommand() *cobra.Command {
	var lower, dry bool
	var updates []kmsg.UpdateFeaturesRequestFeatureUpdate
	cmd := &cobra.Command{
		Use: "set NAME=LEVEL...", Short: "Raise features to levels that all nodes support",
		Long: "Raise features to levels that all nodes support, for example after an upgrade.\nThe change is atomic. " +
			"Lowering a level needs --downgrade.",
		Args:    atLeastOne("NAME=LEVEL"),
		Example: "  brokerctl feature set share.version=1 --dry-run",
		RunE: a.prepared(func(args []string) error {
			pairs, err := keyValues("feature", args)
			if err != nil {
				return err
			}
			updates = nil
			for _, pair := range pairs {
				level, err := strconv.ParseUint(pair[1], 10, 16)
				if err != nil || level > math.MaxInt16 {
					return problem.Input("%s=%s: a level is a whole number; brokerctl feature list shows the supported ones", pair[0], pair[1])
				}
				u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
				u.Feature, u.MaxVersionLevel, u.UpgradeType = pair[0], int16(level), featureUpgrade
				if lower {
					u.AllowDowngrade, u.UpgradeType = true, featureDowngrade
				}
				updates = append(updates, u)
			}
			return nil
		}, func(s *session, _ []string) error {
			list, err := s.features()
			if err != nil {
				return err
			}
			if err = s.updateFeatures(updates, dry); err != nil {
				return err
			}
			list.Dry = dry
			for i := range list.Features { // brokers may hear of it later
				for _, u := range updates {
					if row := &list.Features[i]; row.Name == u.Feature && !dry {
						row.Level = u.MaxVersionLevel
					}
				}
			}
			return s.show(list)
		}),
	}
	cmd.Flags().BoolVar(&lower, "downgrade", false, "allow a lower level, if that loses no metadata")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	return cmd
}

func (s *session) updateFeatures(updates []kmsg.UpdateFeaturesRequestFeatureUpdate, dry bool) error {
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.TimeoutMillis, req.ValidateOnly, req.FeatureUpdates = int32(s.client.Timeout().Milliseconds()), dry, updates
	resp, err := req.RequestWith(s.ctx, s.client)
	if err != nil {
		return err
	}
	code, words := resp.ErrorCode, resp.ErrorMessage
	for _, r := range resp.Results { // until version 1
		if code == 0 {
			code, words = r.ErrorCode, r.ErrorMessage
		}
	}
	if words == nil {
		words = new(string)
	}
	return ops.Refusal("change features", kerr.ErrorForCode(code), *words)
}
