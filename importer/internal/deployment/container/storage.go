package container

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
)

// A persistent volume keeps a node's data only if the node writes to that volume.

// Mount is a volume in a container's file system.
type Mount struct {
	Directory    string
	At           fact.Origin
	IsPersistent bool
}

// noDirectory matches the mount of a socket, of a single file or of the kernel's data, none of which can hold logs.
var noDirectory = regexp.MustCompile(`\.(sock|socket|properties|conf|jks|p12|pem|crt|key|jar|sh|json|ya?ml)$|` +
	`^/etc/(localtime|timezone|hosts)$|^/(proc|sys)(/|$)`)

// MountsOf lets a volumeClaimTemplate win over a volume of its name, as a StatefulSet does.
func MountsOf(volumeMounts, volumes, claims *tree.Node) (mounts []Mount) {
	isLost := map[string]bool{}
	for _, volume := range volumes.Items() {
		isLost[volume.Get("name").String()] = volume != nil && !slices.ContainsFunc(volume.Keys, kube.OutlivesPod)
	}
	for _, claim := range claims.Items() {
		delete(isLost, kubernetes.NameOf(claim))
	}
	for _, item := range volumeMounts.Items() {
		if directory := item.Get("mountPath"); directory != nil {
			isPersistent := !isLost[item.Get("name").String()] && !item.Get("readOnly").IsTrue() && !noDirectory.MatchString(directory.Text)
			mounts = append(mounts, Mount{path.Clean(directory.Text), directory.At, isPersistent})
		}
	}
	return mounts
}

// mountOf returns the innermost mount that holds a directory, or the zero mount.
func mountOf(directory string, mounts []Mount) (inner Mount) {
	for _, m := range mounts {
		if strings.HasPrefix(path.Clean(directory)+"/", m.Directory+"/") && len(m.Directory) > len(inner.Directory) {
			inner = m
		}
	}
	return inner
}

var (
	logDirectoryName = regexp.MustCompile(`log\.dir`)
	variablePart     = regexp.MustCompile(`[$«{].*`)
)

// logDirectories returns the properties that place a node's data. The default of an image has no name, and that of an unknown image
// has no value either.
func (c Container) logDirectories(list []fact.Property) (directories []fact.Property) {
	family := c.family()
	data := fact.Last(list, "log.dirs")
	imageSetsDirs := family == confluentImage || family != nil && family.startsFromSample && len(c.Mounted) == 0
	if !data.Exists() && !imageSetsDirs {
		data = fact.Last(list, "log.dir")
	}
	switch {
	case data.Exists():
		directories = []fact.Property{data}
	case family != nil:
		directories = []fact.Property{{Value: family.logDirectory, At: c.At}}
	default:
		directories = []fact.Property{{At: c.At}}
	}
	roles := fact.Last(list, "process.roles")
	metadata := fact.Last(list, "metadata.log.dir")
	switch {
	case !metadata.Exists() || roles.Value == "broker": // a broker fetches the metadata again
		return directories
	case roles.Value == "controller":
		return []fact.Property{metadata}
	}
	return append(directories, metadata)
}

const unknownLogDirectory = "the log directory is not known, and is taken to be on a persistent volume. State it as an absolute path."

// PlaceLogs makes a node ephemeral if one of its log directories is on no persistent mount.
func (r Reader) PlaceLogs(m *inventory.Member, c Container, mounts []Mount) {
	if m.Like.Ephemeral.Value {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(mounts), func(m Mount) bool { return !m.IsPersistent })
	if len(kept) == 0 {
		m.Like.Ephemeral = fact.Of(true, c.At)
		return
	}
	hasUnknown := fact.Last(m.Properties, fact.AnyProperty).Exists()
	for _, p := range c.logDirectories(m.Properties) {
		if text := r.Resolve(p, nil); text.Known() {
			p.Value, p.At = text.Value, text.At
		}
		for directory := range strings.SplitSeq(p.Value, ",") {
			directory = strings.TrimSpace(directory)
			switch isDefault := p.Name == ""; {
			case mountOf(directory, mounts).IsPersistent:
				continue
			case p.At.Kind == fact.Assumed && !mayBeOn(directory, kept):
				r.Gap(p.At, 0, "this log directory is on no persistent volume, but may not apply: %s", p.At.Why)
				continue
			case p.At.InDoubt(), mayBeOn(directory, kept), isDefault && (hasUnknown || c.runs(logDirectoryName)):
				r.Gap(p.At, 0, unknownLogDirectory)
				continue
			case isDefault:
				directory, p.At = "", kept[0].At
			}
			m.Like.Ephemeral = fact.Of(true, p.At)
			if len(kept) == 1 {
				// Kafka refuses the lost+found at the root of a volume.
				m.Like.BetterLogDirectory = path.Join(kept[0].Directory, path.Base(cmp.Or(directory, "kafka-logs")))
			}
			return
		}
	}
}

// composeMounts returns the writable directories of a service of Compose that outlive its container.
func composeMounts(service *tree.Node) (mounts []Mount) {
	for _, volume := range service.Get("volumes").Entries() {
		parts := strings.Split(volume.Text, ":")
		isReadOnly := parts[len(parts)-1] == "ro" || volume.Get("read_only").IsTrue()
		target := cmp.Or(volume.Get("target").String(), parts[0])
		for _, part := range parts[1:] { // the source may have a colon, as in ${DATA:-./data}
			if path.IsAbs(part) {
				target = part
			}
		}
		if !isReadOnly && !noDirectory.MatchString(target) && volume.Get("type").String() != "tmpfs" {
			mounts = append(mounts, Mount{path.Clean(target), volume.At, true})
		}
	}
	return mounts
}

// placeComposeLogs notes whether a node in Compose has a log directory on none of its volumes, or one whose place is not known.
func (c Container) placeComposeLogs(m *inventory.Member, mounts []Mount) {
	if family := c.family(); family != nil && family.volume != "" {
		mounts = append(mounts, Mount{Directory: family.volume, IsPersistent: true})
	}
	for _, p := range c.logDirectories(m.Properties) {
		for directory := range strings.SplitSeq(p.Value, ",") {
			directory = strings.TrimSpace(directory)
			switch {
			case mountOf(directory, mounts).IsPersistent:
			case mayBeOn(directory, mounts):
				m.HasUnknownLogDirectory = true
			default:
				m.LosesLogsAtEdit = true
			}
		}
	}
}

// mayBeOn reports whether a variable or the working directory could put a directory on one of some mounts.
func mayBeOn(directory string, mounts []Mount) bool {
	start := variablePart.ReplaceAllString(directory, "")
	return !path.IsAbs(directory) || slices.ContainsFunc(mounts, func(m Mount) bool {
		return variablePart.MatchString(m.Directory) || start != directory && strings.HasPrefix(m.Directory, start)
	})
}
