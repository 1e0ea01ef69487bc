package harness

import (
	"fmt"
	"os"
	"strings"
)

// WritePage replaces the part of a page of the manual that a target of the Makefile writes.
func WritePage(path, target, text string) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	begin, end := "<!-- make "+target+" writes the text from here -->\n", "<!-- to here -->\n"
	before, rest, _ := strings.Cut(string(page), begin)
	_, after, found := strings.Cut(rest, end)
	if !found {
		return fmt.Errorf("%s needs the lines %q and %q", path, begin, end)
	}
	return os.WriteFile(path, []byte(before+begin+text+end+after), 0o644)
}
