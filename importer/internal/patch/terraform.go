package patch

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

func isHCL(f *file) bool {
	return slices.Contains([]string{".tf", ".tfvars", ".hcl"}, filepath.Ext(f.name))
}

// propertyMaps are the arguments that hold properties: of a topic's resource, and of the two common modules for MSK.
var propertyMaps = map[kind][]string{ofTopic: {"config"}, ofCluster: {"configuration_server_properties", "properties"}}

// inTerraform adds a property to the block that declares its owner.
func (p proposer) inTerraform(f *file, home origin) (list []proposal) {
	if !isHCL(f) || !strings.Contains(p.name, ".") {
		return nil
	}
	b := blockAt(f, home.Line)
	if b == nil || len(b.Labels) == 0 {
		return nil
	}
	indent := indentIn(f, b)
	if p.name == factor {
		return []proposal{{appendTo(f, b, indent+"replication_factor = "+p.value)}}
	}
	switch b.Labels[0] {
	case "aws_msk_cluster":
		return p.newConfiguration(f, b)
	case "aiven_kafka_topic":
		pair := fmt.Sprintf("%s%[1]s%s = %q", indent, strings.ReplaceAll(p.name, ".", "_"), p.value)
		if config := innerBlock(b, "config"); config != nil {
			return []proposal{{appendTo(f, config, pair)}}
		}
		return []proposal{{appendTo(f, b, indent+"config {", pair, indent+"}")}}
	}
	pair := fmt.Sprintf("%q = %q", p.name, p.value)
	for _, name := range propertyMaps[p.kind] {
		attribute := b.Body.Attributes[name]
		if attribute == nil {
			list = append(list, proposal{appendTo(f, b, indent+name+" = {", indent+indent+pair, indent+"}")})
			continue
		}
		object, isObject := attribute.Expr.(*hclsyntax.ObjectConsExpr)
		switch span := attribute.Expr.Range(); {
		case !isObject || strings.Contains(f.text[span.Start.Byte:span.End.Byte], `"`+p.name+`"`):
		case span.Start.Line < span.End.Line:
			list = append(list, proposal{f.insertAfter(span.Start.Line, indent+indent+pair)})
		case len(object.Items) == 0:
			list = append(list, proposal{f.replace(span.Start.Byte, span.End.Byte, "{ "+pair+" }")})
		default:
			list = append(list, proposal{f.replace(span.Start.Byte+1, span.Start.Byte+1, " "+pair+",")})
		}
	}
	return list
}

// appendTo adds lines at the end of a block. HCL allows only one argument in a block on one line, so such a block is unfolded.
func appendTo(f *file, b *hclsyntax.Block, lines ...string) edit {
	line := b.CloseBraceRange.Start.Line
	if b.OpenBraceRange.Start.Line < line {
		return f.insertAfter(line-1, lines...)
	}
	start, end := b.OpenBraceRange.End.Byte, b.CloseBraceRange.Start.Byte
	body := slices.Clone(lines)
	if argument := strings.TrimSpace(f.text[start:end]); argument != "" {
		body = slices.Insert(body, 0, indentOf(lines[0])+argument)
	}
	newline := f.newlineAt(line)
	text := newline + strings.Join(body, newline) + newline + indentOf(f.line(line))
	return edit{f, start, end, text, Hunk{File: f.name, Line: line + 1, Added: lines}}
}

// blockAt returns the outermost block that has a line, or nil.
func blockAt(f *file, line int) *hclsyntax.Block {
	parsed, problems := hclsyntax.ParseConfig([]byte(f.text+"\n"), f.name, hcl.InitialPos)
	if problems.HasErrors() {
		return nil
	}
	hasLine := func(b *hclsyntax.Block) bool { return b.Range().Start.Line <= line && line <= b.Range().End.Line }
	return lists.First(parsed.Body.(*hclsyntax.Body).Blocks, hasLine)
}

func indentIn(f *file, b *hclsyntax.Block) string {
	if indent := indentOf(f.line(b.OpenBraceRange.Start.Line + 1)); indent != "" && b.OpenBraceRange.Start.Line < b.Range().End.Line {
		return indent
	}
	return "  "
}

func innerBlock(b *hclsyntax.Block, name string) *hclsyntax.Block {
	return lists.First(b.Body.Blocks, func(inner *hclsyntax.Block) bool { return inner.Type == name || slices.Contains(inner.Labels, name) })
}

var ofInstance = regexp.MustCompile(`\b(each|count)\.|\n`)

// newConfiguration gives a cluster with MSK's default configuration a configuration of its own, with the cluster's name.
func (p proposer) newConfiguration(f *file, cluster *hclsyntax.Block) []proposal {
	label := cluster.Labels[len(cluster.Labels)-1]
	header := fmt.Sprintf(`resource "aws_msk_configuration" %q {`, label)
	attribute := cluster.Body.Attributes["cluster_name"]
	if attribute == nil || innerBlock(cluster, "configuration_info") != nil {
		return nil
	}
	name := string(attribute.Expr.Range().SliceBytes([]byte(f.text)))
	for path := range p.tree.original {
		if strings.Contains(p.tree.text(path), header) || ofInstance.MatchString(name) {
			return nil
		}
	}
	end, indent := cluster.CloseBraceRange.Start.Line, indentIn(f, cluster)
	reference := prefixed(indent, []string{
		"configuration_info {",
		indent + "arn      = aws_msk_configuration." + label + ".arn",
		indent + "revision = aws_msk_configuration." + label + ".latest_revision",
		"}",
	})
	body := prefixed(indent, []string{
		"name              = " + name,
		"server_properties = <<-PROPERTIES",
		indent + p.name + " = " + p.value,
		"PROPERTIES",
	})
	return []proposal{{f.insertAfter(end-1, reference...), f.insertAfter(end, slices.Concat([]string{"", header}, body, []string{"}"})...)}}
}
