package helm

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"go.yaml.in/yaml/v3"
)

// Service reads Terraform's helm_release of a published chart.
func (r *Reader) Service() *cloud.Service {
	return &cloud.Service{Open: func(s *cloud.Stack) cloud.StackReader { return &stackReader{reader: r, stack: s} }}
}

type stackReader struct {
	reader   *Reader
	stack    *cloud.Stack
	installs []install
}

func (s *stackReader) Add(c cloud.Resource) bool {
	r := s.reader
	if c.Kind != "helm_release" || r.IsRendered(c.At.String()) {
		return false
	}
	i := install{chart: c.Word("chart").Value, source: c.Word("repository").Value}
	isPublished := filepath.Base(i.chart) == chartName && r.publisherIn(i.source+i.chart) != nil
	i.At = c.At
	i.Home, i.Version = s.stack.Path, c.Word("version").Value
	i.Command = r.RenderCommand(cloud.ManifestCommand(c.Word("name").Value, c.Word("namespace").Value), c.At.String())
	values := c.Get("values")
	i.isPartial = values.IsUnresolved() || c.Get("set_list") != nil || c.Get("postrender") != nil
	for _, text := range values.Items() {
		layer, isRead := s.layerOf(text)
		i.layers, i.isPartial = append(i.layers, layer), i.isPartial || !isRead
	}
	for _, block := range c.Blocks("set") {
		i.set(block.Get("name").String(), block.Get("value"))
		i.isPartial = i.isPartial || block.At.InDoubt() || block.Get("value").IsUnresolved()
	}
	if !isPublished && r.copyOf(i) == nil {
		r.otherInstalls = append(r.otherInstalls, i)
		return false
	}
	s.installs = append(s.installs, i)
	return true
}

// layerOf returns the path of the file that has exactly a text, because only there do the values have their own lines.
func (s *stackReader) layerOf(text *tree.Node) (layer *tree.Node, isRead bool) {
	r := s.reader
	if text == nil || text.Text == "" {
		return nil, !text.IsUnresolved()
	}
	for _, path := range slices.Sorted(maps.Keys(r.Included)) {
		if f := r.Loaded[path]; strings.TrimSpace(f.Text) == strings.TrimSpace(text.Text) {
			layer = &tree.Node{At: f.At(0), Kind: yaml.ScalarNode, Text: filepath.Base(f.Name)}
			if userfile.SharedDepth(f.Name, text.At.File) >= userfile.SharedDepth(text.At.File, filepath.Dir(text.At.File)) {
				break
			}
		}
	}
	if layer != nil {
		return layer, true
	}
	whole := text.At.WholeLine()
	if text.IsUnresolved() { // only its marked parts are
		whole = userfile.File{Name: text.At.File}.At(text.At.Line)
	}
	layer, err := r.ParseDocument(text.Text, whole)
	layer.Walk(func(n *tree.Node) { n.At = whole })
	if isMapping := cmp.Or(layer, &tree.Node{Kind: yaml.MappingNode}).Kind == yaml.MappingNode; err != nil || !isMapping {
		return nil, false
	}
	return layer, true
}

// Declare leaves the stack's gaps to the import, because the releases become clusters only once all values are known.
func (s *stackReader) Declare() (hasCluster bool) {
	s.reader.installs = append(s.reader.installs, s.installs...)
	return false
}
