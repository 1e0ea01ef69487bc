package patch

import (
	"errors"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// hasOtherUses reports whether an edit changes a variable that also sets something which the import does not read, such as
// the size of a database. It breaks each reference in turn: if the import notices nothing, the reference is such a use.
func (e *editor) hasOtherUses(changed edit) bool {
	if changed.start == changed.end {
		return false
	}
	uses := referencesTo(changed)
	if uses.forms == nil {
		return false
	}
	pattern := regexp.MustCompile(`(` + strings.Join(uses.forms, "|") + `)(?:[^\w.]|$)`)
	for _, path := range slices.Sorted(maps.Keys(e.tree.original)) {
		if uses.dir != "" && uses.dir != filepath.Dir(path) {
			continue
		}
		f := newFile(path, e.tree.text(path))
		for _, span := range pattern.FindAllStringSubmatchIndex(f.text, -1) {
			line := f.line(f.lineAt(span[0]))
			isForeignAlias := f.text[span[0]] == '*' && path != fileio.RealPath(changed.file.name)
			if isBlankOrComment(line) || validation.MatchString(line) || isForeignAlias {
				continue
			}
			// Both edits keep the columns of the line.
			broken := edit{file: f, start: span[3] - 1, end: span[3], text: "Q"}
			if f.text[span[0]] == '*' {
				broken.start, broken.end = span[0], span[0]+1
			}
			after, err := e.readWith(proposal{broken})
			if errors.Is(err, errBudget) || err == nil && maps.Equal(after.facts, e.now.facts) {
				return true
			}
		}
	}
	return false
}

var (
	validation   = regexp.MustCompile(`^\s*(condition|error_message)\s*=`)
	assignedName = regexp.MustCompile(`([\w.-]+)"?\s*[:=]\s*["']?$`)
	anchorName   = regexp.MustCompile(`&([\w-]+)\s+["']?$`)
)

// references are the uses of a variable.
type references struct {
	// forms are patterns, each of which ends with the variable's name.
	forms []string
	// dir is empty if any file may have a use.
	dir string
}

func (r *references) add(prefix, name string) {
	r.forms = append(r.forms, prefix+regexp.QuoteMeta(strings.ToValidUTF8(name, "")))
}

// referencesTo has no forms if the value that an edit replaces has no name.
func referencesTo(changed edit) (r references) {
	f := changed.file
	line := f.lineAt(changed.start)
	before := openPlaceholder.ReplaceAllString(f.text[f.start(line):changed.start], "")
	if parts := anchorName.FindStringSubmatch(before); parts != nil {
		r.add(`\*`, parts[1])
	}
	path := parseYAML(f, line).keysTo(changed.start)
	switch assigned := assignedName.FindStringSubmatch(before); {
	case len(path) > 1 && strings.EqualFold(path[len(path)-1], "default"):
		r.add(`(?:Ref"?:?\s*["']?|\$\{|var\.)`, path[len(path)-2])
	case len(path) > 0:
		r.add(`(?:\.Values\.|\$\{|var\.)`, strings.Join(path, "."))
	case assigned == nil:
	case isHCL(f):
		return terraformReferences(changed, assigned[1])
	default:
		r.add(`\$[{(]?`, assigned[1])
	}
	return r
}

// terraformReferences follows Terraform's scopes, in which a directory is a module.
func terraformReferences(changed edit, name string) references {
	const variable, local = `\bvar\.(?:[\w.]+\.)?`, `\blocal\.(?:[\w.]+\.)?`
	f := changed.file
	r := references{dir: filepath.Dir(fileio.RealPath(f.name))}
	switch b := blockAt(f, f.lineAt(changed.start)); {
	case b == nil: // a file of variables, which may be kept apart from its module
		r.add(variable, name)
		if modules, _ := filepath.Glob(filepath.Join(r.dir, "*.tf")); len(modules) == 0 {
			r.dir = ""
		}
	case b.Type == "locals":
		r.add(local, name)
	case b.Type == "variable" && name == "default":
		r.add(variable, strings.Join(b.Labels, ""))
	case b.Type == "variable":
		r.add(variable, name)
	case b.Type == "module" && b.Body.Attributes["source"] != nil:
		source := b.Body.Attributes["source"].Expr.Range().SliceBytes([]byte(f.text))
		r.dir = fileio.RealPath(filepath.Join(r.dir, strings.Trim(string(source), `"`)))
		r.add(variable, name)
	}
	return r
}
