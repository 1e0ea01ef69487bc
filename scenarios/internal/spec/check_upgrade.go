package spec

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
)

// checkUpgrades holds upgrades and downgrades to what the cluster has when they begin, one after
// the other in the order of their time.
func (l *loader) checkUpgrades(s *Scenario) *Error {
	var order []int
	for i := range s.Timeline {
		if verb := s.Timeline[i].Operator; verb == "upgrade" || verb == "downgrade" {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(s.Timeline[a].At, s.Timeline[b].At) })
	release, levels := s.Cluster.Brokers.Settings.Release, s.firstLevels()
	for _, i := range order {
		e, path := &s.Timeline[i], fmt.Sprintf("timeline[%d]", i)
		check := l.checkLevels
		if e.Software != "" {
			check = l.checkSoftware
		}
		if err := check(e, path, release, levels); err != nil {
			return err
		}
		levels = levels.With(e.Levels)
		if e.Software != "" {
			release = e.Release
		}
	}
	return nil
}

// checkSoftware reads which release the nodes are to be of.
func (l *loader) checkSoftware(e *Event, path string, now config.Release, levels config.FeatureLevels) *Error {
	for _, key := range []string{"features", "release_version"} {
		if l.Has(path + "/" + key) {
			return l.Refuse(path+"/"+key, "feature levels can change only after every node has the new software; use a separate event")
		}
	}
	if err := e.Release.Parse(e.Software); err != nil {
		return l.Refuse(path+"/software", "software "+err.Error())
	}
	switch order := cmp.Compare(e.Release.Metadata(), now.Metadata()); {
	case order == 0:
		return l.Refuse(path+"/software", fmt.Sprintf("the nodes already run %s at that time", &now))
	case (order < 0) != (e.Operator == "downgrade"):
		return l.Refuse(path+"/software", fmt.Sprintf("the nodes run %s at that time; upgrade needs a newer release, and downgrade an older one", &now))
	}
	for _, level := range levels {
		if why := config.Supports(e.Release.Features(), level); why != "" {
			return l.Refuse(path+"/software", fmt.Sprintf("the cluster has %s %d by then, and %s %s", level.Name, level.Level, &e.Release, why))
		}
	}
	return nil
}

// checkLevels reads which features change.
func (l *loader) checkLevels(e *Event, path string, release config.Release, levels config.FeatureLevels) *Error {
	down := e.Operator == "downgrade"
	if l.Has(path + "/gap") {
		return l.Refuse(path+"/gap", "gap applies only to software; feature levels change at once")
	}
	if l.Has(path+"/features") && l.Has(path+"/release_version") {
		return l.Refuse(path+"/features", "features and release_version cannot be used together")
	}
	at := func(string) string { return path + "/release_version" }
	if e.ReleaseVersion != "" {
		var to config.Release
		if err := to.Parse(e.ReleaseVersion); err != nil {
			return l.Refuse(path+"/release_version", "release_version "+err.Error())
		}
		e.Levels = levels.Towards(config.LevelsAt(to.Metadata()), down)
		if len(e.Levels) == 0 {
			return l.Refuse(path+"/release_version", fmt.Sprintf("the cluster already has the levels of %s at that time", &to))
		}
	} else {
		at = func(name string) string { return path + "/features//" + name }
		for _, kv := range e.Features {
			level, err := config.ParseFeatureLevel(kv)
			if err != nil {
				return l.Refuse(at(kv.Name), err.Error())
			}
			if levels.Of(level.Name) == level.Level {
				return l.Refuse(at(kv.Name), fmt.Sprintf("%s is at level %d at that time", level.Name, level.Level))
			}
			e.Levels = append(e.Levels, level)
		}
		if len(e.Levels) == 0 {
			return l.Refuse(path+"/features", e.Operator+" changes nothing")
		}
	}
	next := levels.With(e.Levels)
	for _, level := range e.Levels {
		if why := config.Supports(release.Features(), level); why != "" {
			return l.Refuse(at(level.Name), fmt.Sprintf("%s cannot be at level %d: the nodes run %s at that time, which %s", level.Name, level.Level, &release, why))
		}
		if why := levels.Refuse(level, down, next); why != "" {
			return l.Refuse(at(level.Name), fmt.Sprintf("%s cannot be at %d: %s", level.Name, level.Level, why))
		}
	}
	return nil
}

func (s *Scenario) firstLevels() config.FeatureLevels {
	b := &s.Cluster.Brokers.Settings
	return config.FirstLevels(&b.Release, b.BootstrapFeatures)
}

// LeastLevel returns the lowest level that a feature has in the run.
func (s *Scenario) LeastLevel(feature string) int16 {
	levels := s.firstLevels()
	least := levels.Of(feature)
	for i := range s.Timeline {
		least = min(least, levels.With(s.Timeline[i].Levels).Of(feature))
	}
	return least
}
