package patch

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/reports"
)

// A reading parses only the edited file again, but it joins the files that declare the cluster. One patch has a budget for that.
const (
	readingsMax    = 3000
	readFilesMax   = 40_000
	readBytesMax   = 512 << 20
	readClientsMax = 60_000
)

var (
	errBudget = errors.New("simrun stopped before it had verified this edit; for more edits, check fewer directories at a time")
	// errNoFile needs no explanation: the change is shown as if nothing had been imported.
	errNoFile = errors.New("no file can state this")
)

// editor edits the files of an imported scenario.
type editor struct {
	locator
	src  Source
	tree *tree
	// now is the reading with the edits so far. It is nil if the files cannot be read, and unreadable says why.
	now        *reading
	unreadable error
	// wanted has the values of all cures. One edit may set several, through an anchor or a variable.
	wanted  map[key][]string
	leftOut bool
	// weakAcks has the changes of acks for which there is no edit.
	weakAcks []change
	// immediate is as in a Patch.
	immediate []reports.Change
	// brokers is the number that run today, and zones the number of their zones after all cures.
	// lacksBrokers is set while a cure has more brokers than the edits so far.
	brokers, zones int
	lacksBrokers   bool
	// waits says why the change at a path is left to a later stage.
	waits map[string]string
	// directories has those to which the readings are narrowed, or is nil.
	directories map[string]bool
	// wholeGaps counts the gaps of the whole tree before any edit. An edit adds one if it contradicts a file outside the directories.
	wholeGaps int
}

// makeCures verifies each edit on the few directories that declare the cluster, and then all edits on the whole tree.
// If the whole tree says anything else, it begins again without that shortcut.
func (p *Patch) makeCures(src Source, cures [][]change, zones int) {
	wasPartial := p.Partial
	for _, narrows := range []bool{true, false} {
		before := maps.Clone(p.tree.edited)
		e := newEditor(src, p.tree, narrows)
		e.plan(slices.Concat(cures...), zones)
		p.Cures = nil
		for _, changes := range cures {
			p.Cures = append(p.Cures, e.makeCure(changes))
		}
		if p.Partial, p.Immediate = wasPartial || e.leftOut, e.immediate; e.isConfirmedByWholeTree() {
			break
		}
		p.tree.edited = before
	}
}

func (e *editor) isConfirmedByWholeTree() bool {
	if e.directories == nil {
		return true
	}
	e.directories = nil
	whole, err := e.readPastBudget()
	return err == nil && e.now != nil && whole.agreesWith(e.now) && len(whole.Notes.Gaps()) <= e.wholeGaps
}

// narrow keeps later readings to the directories in which the values have their origins, if those alone give the same values.
func (e *editor) narrow() {
	e.directories = map[string]bool{}
	add := func(file string) {
		e.directories[filepath.Dir(file)] = true
		e.directories[filepath.Dir(filepath.Dir(file))] = true // a chart's values, or a module's root
	}
	for _, f := range e.first.facts {
		add(f.At.File)
	}
	for term := range strings.SplitSeq(e.scenario.ImportedFrom.Cluster, ",") {
		add(filepath.Join(term, "file"))
	}
	if part, err := e.read(); err == nil && part.agreesWith(e.first) {
		e.wholeGaps, e.first = len(e.first.Notes.Gaps()), part
	} else {
		e.directories = nil
	}
}

func newEditor(src Source, t *tree, narrows bool) *editor {
	e := &editor{locator: locator{scenario: src.Scenario, changed: map[string]string{}}, src: src, tree: t, wanted: map[key][]string{}}
	// The scenario is of the files on the disk, and the patch of another cluster may have edited them.
	earlier := t.edited
	t.edited = map[string]string{}
	if e.first, e.unreadable = e.read(); e.unreadable == nil && narrows {
		e.narrow()
	}
	t.edited, e.now = earlier, e.first
	if e.unreadable == nil && len(earlier) > 0 {
		e.now, e.unreadable = e.read()
	}
	return e
}

// plan notes the values that the edits may set.
func (e *editor) plan(all []change, zones int) {
	e.brokers, e.zones, e.waits = len(layoutOf(e.scenario)[brokers]), zones, map[string]string{}
	for _, c := range all {
		e.changed[c.Path] = c.Value
	}
	for _, c := range all {
		if e.isManual(c) || e.waitOf(c) != "" {
			continue
		}
		for _, k := range e.keysOf(c) {
			e.wanted[k] = lists.AppendNew(e.wanted[k], c.Value)
		}
	}
	e.lacksBrokers = slices.ContainsFunc(all, change.isBrokerCount)
}

// read repeats the import on the edited files.
func (e *editor) read() (*reading, error) {
	spent := &e.tree.spent
	spent.readings++
	isSpent := spent.readings > readingsMax || spent.files > readFilesMax || spent.bytes > readBytesMax || spent.clients > readClientsMax
	if e.scenario.ImportedFrom != nil && (isSpent || e.src.Stopped != nil && e.src.Stopped()) {
		return nil, errBudget
	}
	return e.readPastBudget()
}

func (e *editor) readPastBudget() (*reading, error) {
	from := e.scenario.ImportedFrom
	if from == nil {
		return nil, errNoFile
	}
	for _, path := range from.Paths {
		_, path = userfile.SplitPath(path)
		if e.src.Disk.Has(path) { // also if it was a pipe
			continue
		}
		if info, err := os.Stat(path); err != nil || !info.IsDir() && !info.Mode().IsRegular() {
			return nil, fmt.Errorf("the import read %q, which is no file or directory here", path)
		}
	}
	overlay := func(name, content string) string {
		e.tree.spent.files++
		e.tree.spent.bytes += len(content)
		return e.tree.overlay(name, content)
	}
	options := userfile.Options{Cluster: from.Cluster, Profiles: from.SpringProfiles, Variables: e.src.Variables, Overlay: overlay,
		SkipsBrokenFiles: true, FilesWin: true, Disk: e.src.Disk, Directories: e.directories}
	d, err := clusterfile.Read(from.Paths, options)
	if err != nil {
		return nil, fmt.Errorf("the files can no longer be imported: %w", err)
	}
	e.tree.spent.clients += len(d.Clients)
	return newReading(d), nil
}

// madeEarlier explains a cure without an edit of its own. A patch, which has all cures, needs no such step.
const madeEarlier = "The edit of an earlier cure makes this change too."

func (e *editor) makeCure(changes []change) (in Instructions) {
	var edited, left, later, now []change
	var reasons []string
	for _, c := range e.byClient(slices.DeleteFunc(slices.Clone(changes), e.isAutomatic)) {
		if e.isManual(c) {
			c.isExplained = c.name == controllers || e.shrinkLimit(c) != (inventory.Limit{})
			left, reasons = append(left, c), append(reasons, c.withSite(e.limitOf(c, e.zones).Text))
		} else {
			now = append(now, c)
		}
	}
	for _, group := range inseparable(now) {
		// The number of brokers comes before the replicas that need it, so that its edit is known here.
		group = slices.DeleteFunc(group, func(c change) bool {
			if e.waits[c.Path] = e.waitOf(c); e.waits[c.Path] != "" {
				later = append(later, c)
			}
			return e.waits[c.Path] != ""
		})
		if e.src.Withheld != "" {
			left, reasons = append(left, group...), append(reasons, e.src.Withheld)
			continue
		}
		made, done, err := e.makeGroup(group)
		edited, left = append(edited, group[:done]...), append(left, group[done:]...)
		e.lacksBrokers = e.lacksBrokers && !slices.ContainsFunc(group[:done], change.isBrokerCount)
		in.Diff = append(in.Diff, made.Diff...)
		in.addSteps(made.Steps...)
		if err != nil && !errors.Is(err, errNoFile) {
			reasons = append(reasons, fmt.Sprintf("Make this change yourself: %v.", err))
		}
	}
	if len(edited) > 0 && len(in.Diff)+len(in.Steps) == 0 {
		in.addSteps(madeEarlier)
	}
	in.describe(left)
	in.addSteps(reasons...)
	in.addSentences(edited, e.reach)
	in.addSentences(edited, e.confirmInLog)
	in.addSentences(edited, e.newRevision)
	in.addSentences(edited, func(c change) string { return e.limitOf(c, e.zones).Text })
	in.addSentences(edited, e.stepAfter)
	// A later factor waits for its manual step. The other follow-ups would come after the later edit.
	in.addSentences(lists.Filter(later, change.isFactor), e.stepAfter)
	e.addLater(&in, later)
	e.leftOut = e.leftOut || len(left)+len(later) > 0
	for _, c := range lists.Filter(edited, change.isImmediate) {
		e.immediate = lists.AppendNew(e.immediate, c.tested)
	}
	return in
}

// makeGroup edits the first done changes of a group: all, none, or only a producer's acks, which every library takes by itself.
// A producer whose acks stay weak gets no other edit, because the patch would look like a cure and leave the loss in place.
func (e *editor) makeGroup(group []change) (made Instructions, done int, err error) {
	try := func(changes []change) (Instructions, error) {
		texts, before := maps.Clone(e.tree.edited), e.now
		in, err := e.makeChanges(changes)
		if err != nil {
			e.tree.edited, e.now, in = texts, before, Instructions{}
		}
		return in, err
	}
	if len(group) > 0 && slices.ContainsFunc(e.weakAcks, group[0].hasOwnerOf) {
		return made, 0, errors.New("it belongs with the change of this producer's acks")
	}
	if made, err = try(group); err == nil {
		return made, len(group), nil
	}
	i := slices.IndexFunc(group, func(c change) bool { return c.kind == ofProducer && strings.HasSuffix(strings.ToLower(c.name), "acks") })
	if i < 0 {
		return made, 0, err
	}
	if ofAcks, acksErr := try(group[i : i+1]); acksErr == nil {
		group[0], group[i] = group[i], group[0]
		return ofAcks, 1, err
	}
	if !errors.Is(err, errNoFile) {
		e.weakAcks = append(e.weakAcks, group[i])
	}
	return made, 0, err
}

func (c change) hasOwnerOf(other change) bool {
	return c.kind == other.kind && c.owner == other.owner && c.site == other.site && c.only == other.only
}

var latestRevision = regexp.MustCompile(`latest_revision|LatestRevision|source\s*=.*msk-`)

// newRevision is for a cluster of MSK, which keeps the revision of its configuration that its file names.
func (e *editor) newRevision(c change) string {
	cluster, k := &e.first.Cluster, e.keysOf(c)[0]
	isProperty := k.owner == theCluster && strings.Contains(k.name, ".")
	if cluster.ManagedBy != inventory.ByMSK || !isProperty || latestRevision.MatchString(e.tree.text(fileio.RealPath(cluster.At.File))) {
		return ""
	}
	return "Point the cluster to the new revision of its MSK configuration."
}

// inseparable groups the properties of each owner. With only some of them, a client or a broker may refuse to start.
func inseparable(changes []change) (groups [][]change) {
	for _, c := range changes {
		i := slices.IndexFunc(groups, func(g []change) bool {
			return c.isProperty && g[0].isProperty && c.hasOwnerOf(g[0])
		})
		if i < 0 {
			groups = append(groups, []change{c})
		} else {
			groups[i] = append(groups[i], c)
		}
	}
	return groups
}

// openPlaceholder matches the start of ${NAME:default}.
var openPlaceholder = regexp.MustCompile(`\$\{([\w.-]+):?[-=]?$`)

func (e *editor) makeChanges(changes []change) (in Instructions, err error) {
	if e.now == nil && len(changes) > 0 {
		return in, e.unreadable
	}
	// Removals come last, so that a section which gains a key is never empty.
	sets := lists.Filter(changes, func(c change) bool { return c.Value != removed })
	removals := lists.Filter(changes, func(c change) bool { return c.Value == removed })
	for _, c := range append(sets, removals...) {
		keys := e.keysOf(c)
		if len(keys) > 0 && !slices.ContainsFunc(keys, func(k key) bool { return e.first.value(k) != c.Value || e.now.value(k) != c.Value }) {
			in.addSteps(fmt.Sprintf("%s needs no edit for %s. Check that it is deployed.", e.first.placeOf(keys[0].owner).File, c.name))
			continue
		}
		if err := e.checkUnchanged(c, keys); err != nil {
			return in, err
		}
		if len(keys) == 0 {
			return in, errNoFile
		}
		gaps := len(e.now.Notes.Gaps())
		for _, k := range keys {
			made, err := e.setOrStateDefault(k, c, changes)
			if err != nil {
				return in, err
			}
			for _, one := range made {
				if h := e.tree.hunkOf(one); len(h.Added)+len(h.Removed) > 0 {
					in.Diff = append(in.Diff, h)
				}
				if parts := openPlaceholder.FindStringSubmatch(one.file.text[:one.start]); parts != nil {
					in.addSteps("If your deployment sets " + parts[1] + ", change the value there too.")
				}
			}
		}
		if len(e.now.Notes.Gaps()) > gaps {
			return in, fmt.Errorf("the declarations of %s would contradict each other", c.owner)
		}
	}
	return in, nil
}

// setOrStateDefault returns the reason of the change itself, if neither edit works.
func (e *editor) setOrStateDefault(k key, c change, group []change) (proposal, error) {
	made, err := e.set(k, c.Value)
	if err == nil {
		return made, nil
	}
	if value, isKnown := c.statedDefault(group); isKnown {
		e.wanted[k] = lists.AppendNew(e.wanted[k], value)
		if made, defaultErr := e.set(k, value); defaultErr == nil {
			return made, nil
		}
	}
	return nil, err
}

// set applies the first proposal that gives a key its value, and changes nothing that no cure wants.
func (e *editor) set(k key, value string) (proposal, error) {
	if e.now.value(k) == value {
		return nil, nil
	}
	place := e.placeOfKey(k)
	if e.src.Disk.IsLog(place.File) {
		return nil, errNoFile
	}
	if place.Kind == fact.Unresolved {
		return nil, fmt.Errorf("%s computes %s", place, k.name)
	}
	if _, err := e.tree.open(place.File); err != nil {
		return nil, err
	}
	err := cmp.Or(e.checkEnvironments(k, value), e.checkTemplate(k, value), e.checkSharedHardware(k),
		e.checkReplay(k), e.checkOptOut(k), e.checkOwnSettings(k), e.checkComment(k))
	if err != nil {
		return nil, err
	}
	why := fmt.Errorf("simrun found no plain edit of %s that sets %s", place, k.name)
	if value == removed && k.name != oneBootstrap {
		why = fmt.Errorf("no removal at %s is sure to leave %s at Kafka's default, so state that default", place, k.name)
		if e.now.value(key{k.owner, fact.AnyProperty}) != removed { // a file that was not read may set it too
			return nil, why
		}
	}
	for _, p := range (proposer{e.tree, e.now, k, value}).proposals() {
		after, err := e.readWith(p)
		switch {
		case errors.Is(err, errBudget):
			return nil, err
		case err != nil || after.value(k) != value || repeatsKey(p[0]):
			continue
		}
		isUnwanted := func(other key) bool {
			// The declarations of a topic differ until the last of them is edited.
			isAmongTwins := other == gapCount && k.kind == ofTopic && len(e.now.declarations[e.now.topics[k.index].Name]) > 1
			return !isAmongTwins && !slices.Contains(e.wanted[other], after.value(other))
		}
		if slices.ContainsFunc(e.now.differences(after), isUnwanted) || e.hasOtherUses(p[0]) {
			why = fmt.Errorf("an edit of %s would change something else too", place)
			continue
		}
		e.tree.apply(p)
		e.now = after
		return p, nil
	}
	return nil, why
}

func (e *editor) readWith(p proposal) (*reading, error) {
	e.tree.apply(p)
	defer e.tree.undo(p)
	return e.read()
}
