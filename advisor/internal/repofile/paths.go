package repofile

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar/v4"
)

// The file's paths are relative to its own directory, and a command's paths to the working directory. This file translates.

func absolute(name string) string {
	whole, _ := filepath.Abs(name) // without a working directory no file can be read
	return whole
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// shortest returns an absolute path as it is seen from the working directory.
func shortest(name string) string {
	if relative, err := filepath.Rel(absolute("."), name); err == nil && len(relative) < len(name) {
		return relative
	}
	return name
}

func isWithin(name, dir string) bool {
	relative, err := filepath.Rel(absolute(dir), absolute(name))
	return err == nil && filepath.IsLocal(relative)
}

// commonDirectory looks at the directories among some paths, and at the files only if there is no directory: a log may lie anywhere.
func commonDirectory(paths []string) string {
	var directories, ofFiles []string
	for _, name := range paths {
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			directories = append(directories, name)
		} else if err == nil && info.Mode().IsRegular() {
			ofFiles = append(ofFiles, filepath.Dir(name))
		}
	}
	if len(directories) == 0 {
		directories = ofFiles
	}
	common := absolute(cmp.Or(directories...))
	for _, dir := range directories {
		for !isWithin(dir, common) && common != filepath.Dir(common) {
			common = filepath.Dir(common)
		}
	}
	return common
}

// Own returns a path of the command as the file writes it.
func (f *File) Own(name string) string {
	relative, err := filepath.Rel(absolute(filepath.Dir(f.Path)), absolute(name))
	if err != nil || !exists(name) { // such as standard input
		return name
	}
	return filepath.ToSlash(relative)
}

// clean takes a path as people type it: with ./ or / before it, or with the separators of Windows.
func clean(own string) string {
	return path.Clean(strings.TrimPrefix(strings.ReplaceAll(own, `\`, "/"), "/"))
}

// Names reports whether a word is the path of a client's file. If the word has a hash, that must be today's.
func (f *File) Names(w *Word, name string) bool {
	written, own := clean(w.Text), f.Own(name)
	return written == own || strings.HasPrefix(written, own+"#") && written == f.ClientName(name)
}

// below spells a path of the file as the search of one of the command's paths would. isInside is false if none of them has the path.
func (f *File) below(paths []string, own string) (name string, isInside bool) {
	name = filepath.Join(filepath.Dir(f.Path), clean(own))
	for _, root := range paths {
		if relative, err := filepath.Rel(absolute(root), absolute(name)); err == nil && filepath.IsLocal(relative) {
			return filepath.Join(root, relative), true
		}
	}
	return name, false
}

// Skips reports whether the key skip has a file or a directory.
func (f *File) Skips(name string) (isSkipped bool) {
	if len(f.Skip) == 0 {
		return false
	}
	own := f.Own(name)
	for _, w := range f.Skip {
		if doublestar.MatchUnvalidated(clean(w.Text), own) {
			w.IsUsed, isSkipped = true, true
		}
	}
	return isSkipped
}

// Selector returns an entry of production as a value of --cluster for some paths.
func (f *File) Selector(w *Word, paths []string) string {
	terms := strings.Split(w.Text, ",")
	for i, term := range terms {
		terms[i] = strings.TrimSpace(term)
		if name, _ := f.below(paths, terms[i]); strings.ContainsAny(term, `./\`) && exists(name) {
			terms[i] = name
		}
	}
	return strings.Join(terms, ",")
}

var lineSuffix = regexp.MustCompile(`:\d+$`)

// OwnTerms spells the name of a cluster, or a value of --cluster, so that it holds in any directory and after lines have moved.
func (f *File) OwnTerms(text, separator string) string {
	terms := strings.Split(text, separator)
	for i, term := range terms {
		if strings.ContainsAny(term, `./\`) {
			terms[i] = f.Own(lineSuffix.ReplaceAllString(term, ""))
		}
	}
	return strings.Join(terms, separator)
}

// WithRendered adds SOURCE=OUTPUT to some paths, for each source that lies in them and for which they have no output.
func (f *File) WithRendered(paths []string) ([]string, error) {
	all := slices.Clone(paths)
	for _, p := range f.Rendered {
		source, isInside := f.below(paths, p.Text)
		output, _ := f.below(paths, p.Value)
		if !isInside || slices.ContainsFunc(paths, func(other string) bool { return strings.HasPrefix(filepath.Clean(other), source+"=") }) {
			continue
		}
		info, err := os.Stat(output)
		if err != nil {
			return nil, fmt.Errorf("%s: there is no file %q; render %q into it before you run simrun", f.Place(&p.Word), output, source)
		}
		if newer := f.changedAfter(source, info.ModTime()); newer != "" {
			return nil, fmt.Errorf("%s: %q has changed since %q was written; render it again", f.Place(&p.Word), newer, output)
		}
		all = append(all, source+"="+output)
	}
	return all, nil
}

// changedAfter returns a file of a source that is newer than the source's output, or "". An old output would hide each later change.
func (f *File) changedAfter(source string, written time.Time) (newer string) {
	const checkoutTime = 2 * time.Second // git writes the files of a clone one after the other
	isOutput := func(name string) bool {
		return slices.ContainsFunc(f.Rendered, func(p *Pair) bool { return clean(p.Value) == f.Own(name) })
	}
	eachDeploymentFile(lineSuffix.ReplaceAllString(source, ""), func(name string) {
		if info, err := os.Stat(name); err == nil && info.ModTime().Sub(written) > checkoutTime && !isOutput(name) {
			newer = name
		}
	})
	return newer
}

// eachDeploymentFile visits the files of Helm, Kustomize and Terraform at or below a path, except for hidden files.
func eachDeploymentFile(root string, visit func(name string)) {
	_ = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error { // the import names what cannot be read
		if err != nil {
			return fs.SkipDir
		}
		isHidden := name != root && strings.HasPrefix(entry.Name(), ".")
		if isHidden && entry.IsDir() {
			return fs.SkipDir
		}
		if !isHidden && entry.Type().IsRegular() && slices.Contains([]string{".yaml", ".yml", ".tpl", ".tf", ".tfvars"}, filepath.Ext(name)) {
			visit(name)
		}
		return nil
	})
}
