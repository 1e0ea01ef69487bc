package cli

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

func (a *App) profileCommand() *cobra.Command {
	return group("profile", "Save and select named connections",
		a.profileCreateCommand(),
		a.shows(a.profileListCommand(), "profile list", profileList{}),
		a.profileUseCommand(),
		a.shows(a.profileShowCommand(), "profile show", profileView{}),
		a.profileDeleteCommand())
}

func (a *App) profileCreateCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "create NAME",
		Short: "Save the connection that the flags describe",
		Long: "Save the connection that the flags describe, such as --brokers and --sasl-user,\nunder a name. The first " +
			"profile becomes the current one. An existing profile with\nthat name is replaced.",
		Example: "  brokerctl profile create prod --brokers a:9093,b:9093 --tls-ca ca.pem --sasl-user me --sasl-password-file secret",
		Args:    exactly("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.profiles()
			if err != nil {
				return err
			}
			read := connect.FlagReader(cmd.Flags())
			given := map[string]string{}
			for _, s := range connect.Settings {
				text, ok := read(s.Name)
				if !ok {
					continue
				}
				if s.File {
					if text, err = filepath.Abs(text); err != nil {
						return problem.Input("--%s: %w", s.Name, err)
					}
				}
				given[s.Name] = text
			}
			if len(given) == 0 {
				return problem.Input("profile %q would be empty; add --brokers", args[0])
			}
			noEnvironment := func(string) string { return "" }
			if _, err := connect.Resolve(connect.Sources{Flag: read, Env: noEnvironment}); err != nil {
				return err
			}
			store.Put(args[0], given)
			if err := store.Save(); err != nil {
				return err
			}
			if store.Current == args[0] {
				a.note("profile %s saved; it is the current one", args[0])
				return nil
			}
			a.note("profile %s saved; brokerctl profile use %s makes it the current one", args[0], args[0])
			return nil
		},
	}
}

type profileRow struct {
	Name    string `json:"name" head:"NAME" doc:"name of the profile"`
	Current bool   `json:"current" head:"CURRENT" doc:"whether it is used when none is named"`
	Brokers string `json:"brokers" head:"BROKERS" doc:"its addresses"`
}

type profileList struct {
	Profiles []profileRow `json:"profiles" doc:"the profiles by name"`
}

func (l profileList) Text(t *show.Text) {
	t.Table(l.Profiles, "no profile; brokerctl profile create NAME --brokers host:port creates one")
}

func (a *App) profileListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the profiles", Args: exactly(),
		RunE: func(*cobra.Command, []string) error {
			store, err := a.profiles()
			if err != nil {
				return err
			}
			list := profileList{Profiles: []profileRow{}}
			for _, name := range store.Names() {
				list.Profiles = append(list.Profiles, profileRow{name, name == store.Current, secret.Hide(store.Profiles[name]["brokers"])})
			}
			return a.show(list)
		},
	}
}

func (a *App) profileUseCommand() *cobra.Command {
	return &cobra.Command{
		Use: "use NAME", Short: "Make a profile the current one", Args: exactly("NAME"), ValidArgsFunction: first(a.completeProfiles),
		RunE: a.changeProfile(func(store *connect.Profiles, name string) { store.Current = name }),
	}
}

// changeProfile is the body of a command that changes something about a profile
// that exists.
func (a *App) changeProfile(change func(store *connect.Profiles, name string)) func(*cobra.Command, []string) error {
	return func(_ *cobra.Command, args []string) error {
		store, err := a.profiles()
		if err != nil {
			return err
		}
		if _, err := store.Get(args[0]); err != nil {
			return err
		}
		change(store, args[0])
		return store.Save()
	}
}

type settingRow struct {
	Name  string `json:"name" head:"SETTING" doc:"name of the setting, which is also its flag"`
	Value string `json:"value" head:"VALUE" doc:"its value; (hidden) for a secret"`
}

type profileView struct {
	Name     string       `json:"name" doc:"name of the profile"`
	Settings []settingRow `json:"settings" doc:"its settings by name"`
}

func (v profileView) Text(t *show.Text) { t.Table(v.Settings, "nothing is set") }

func (a *App) profileShowCommand() *cobra.Command {
	return &cobra.Command{
		Use: "show [NAME]", Short: "Show a profile without its secrets; by default the current one", Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: first(a.completeProfiles),
		RunE: func(_ *cobra.Command, args []string) error {
			store, err := a.profiles()
			if err != nil {
				return err
			}
			view := profileView{Name: store.Current, Settings: []settingRow{}}
			if len(args) == 1 {
				view.Name = args[0]
			}
			if view.Name == "" {
				return problem.Missing("no profile is current; brokerctl profile use NAME chooses one")
			}
			values, err := store.Get(view.Name)
			if err != nil {
				return err
			}
			for _, name := range slices.Sorted(maps.Keys(values)) {
				row := settingRow{name, secret.Hide(values[name])}
				if s, err := connect.Lookup(name); err == nil && s.Secret {
					row.Value = "(hidden)"
				}
				view.Settings = append(view.Settings, row)
			}
			return a.show(view)
		},
	}
}

func (a *App) profileDeleteCommand() *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete a profile", Args: exactly("NAME"), ValidArgsFunction: first(a.completeProfiles),
		RunE: a.changeProfile(func(store *connect.Profiles, name string) { store.Delete(name) }),
	}
}
