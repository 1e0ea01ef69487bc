package textlayout

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"strings"
)

// This file keeps the symbols of summaries readable on a terminal without Unicode. It is for text that people read,
// never for JSON, YAML or other data.

// ascii gives every symbol that can stand in a table a replacement of the same width.
var ascii = strings.NewReplacer(
	"·", "|", "→", ">", "←", "<", "↔", "-", "µ", "u", "×", "x", "÷", "/", "–", "-", "−", "-", "—", "-", "─", "-",
	"✓", "+", "✗", "x", "†", "+", "‡", "#", "…", "...", "±", "+/-", "≥", ">=", "≤", "<=", "≠", "!=",
	"░", ".", "▁", ".", "▂", ":", "▃", "-", "▄", "=", "▅", "+", "▆", "*", "▇", "%", "█", "#",
)

// ForTerminal returns a text in the characters that the reader of w can show.
func ForTerminal(w io.Writer, text string) string {
	file, isFile := w.(*os.File)
	if !isFile {
		return text
	}
	info, err := file.Stat()
	isTerminal := err == nil && info.Mode()&os.ModeCharDevice != 0
	if hasUnicode(os.Getenv, isTerminal) {
		return text
	}
	return ascii.Replace(text)
}

// hasUnicode follows the locale, in the order that POSIX gives its variables. Without a locale, a pipe still gets UTF-8,
// because CI servers set no locale and show UTF-8. The console of Windows needs no locale either.
func hasUnicode(getenv func(string) string, isTerminal bool) bool {
	if term := getenv("TERM"); isTerminal && (term == "dumb" || term == "linux" || strings.HasPrefix(term, "vt1")) {
		return false // the font of Linux's own console lacks the bars of a histogram
	}
	locale := strings.ToLower(cmp.Or(getenv("LC_ALL"), getenv("LC_CTYPE"), getenv("LANG")))
	if locale == "" {
		return !isTerminal || runtime.GOOS == "windows"
	}
	return strings.Contains(locale, "utf-8") || strings.Contains(locale, "utf8")
}
