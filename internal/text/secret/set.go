package secret

import (
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Set has the secrets that a program was given, so that they can be hidden wherever the program or a shell repeats them
// without their names. The zero value and nil are empty. Add to a Set before you share it between goroutines.
type Set struct{ values []string }

// commonWord matches values such as 1, test or postgres. Hiding each occurrence would garble commands and logs, and would show a
// reader which word the password is.
var commonWord = regexp.MustCompile(`^(.{0,3}|[a-z]{1,8})$`)

// OfProcess returns the secrets in the environment and the arguments of this process.
func OfProcess() *Set {
	s := new(Set)
	s.AddEnvironment(os.Environ())
	s.AddArguments(os.Args)
	return s
}

// AddText adds the secrets that [Hide] finds in a text.
func (s *Set) AddText(text string) {
	for _, place := range find(text) {
		s.add(text[place.start:place.end])
	}
}

// AddEnvironment adds the secrets of variables, each of the form NAME=VALUE.
func (s *Set) AddEnvironment(variables []string) {
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		if Value(name, value) == Hidden {
			s.add(value)
		}
		s.AddText(value)
	}
}

// AddArguments adds the secrets of a command line.
func (s *Set) AddArguments(words []string) {
	for i, places := range findInArguments(words) {
		for _, place := range places {
			s.add(words[i][place.start:place.end])
		}
	}
}

// add also adds each line of a value, because output is hidden line by line, and the value that a URL has escaped.
func (s *Set) add(value string) {
	unescaped, _ := url.PathUnescape(value) // a value that is no part of a URL gives "", which is left out
	for _, one := range append(strings.Split(value, "\n"), unescaped) {
		if !commonWord.MatchString(one) && one != Hidden && !slices.Contains(s.values, one) {
			s.values = append(s.values, one)
		}
	}
}

// Hide is like the function [Hide], and also hides each occurrence of the set's values.
func (s *Set) Hide(text string) string {
	return replace(text, append(find(text), s.occurrences(text)...))
}

// HideValues is like Hide, but takes no word for a secret because of the name before it. It suits a program's own messages, in which
// a name such as --password has no value.
func (s *Set) HideValues(text string) string {
	return replace(text, append(findForms(text), s.occurrences(text)...))
}

// HideArguments returns a command line without its secrets and without the set's values.
func (s *Set) HideArguments(words []string) []string {
	hidden := make([]string, len(words))
	for i, places := range findInArguments(words) {
		hidden[i] = replace(words[i], append(places, s.occurrences(words[i])...))
	}
	return hidden
}

// HideArguments returns a command line without its secrets.
func HideArguments(words []string) []string { return new(Set).HideArguments(words) }

func (s *Set) occurrences(text string) (places []span) {
	if s == nil {
		return nil
	}
	for _, value := range s.values {
		for from := 0; strings.Contains(text[from:], value); {
			start := from + strings.Index(text[from:], value)
			from = start + len(value)
			places = append(places, span{start, from})
		}
	}
	return places
}

// assignment matches the start of an argument such as NAME=VALUE or --flag=VALUE.
var assignment = regexp.MustCompile(`^([\w.-]+)=`)

// findInArguments returns the places of the secrets in each word of a command line. Unlike in free text, a value reaches to the
// end of its word, even if it has spaces.
func findInArguments(words []string) [][]span {
	places := make([][]span, len(words))
	inLine := find(strings.Join(words, " ")) // a form can need the program's name, or the flag before a word
	offset, previous := 0, ""
	for i, word := range words {
		for _, place := range inLine {
			start, end := max(place.start-offset, 0), min(place.end-offset, len(word))
			if start < end {
				places[i] = append(places[i], span{start, end})
			}
		}
		if start, isSecret := secretRestOf(word, previous); isSecret {
			places[i] = append(places[i], span{start, len(word)})
		}
		offset, previous = offset+len(word)+1, word
	}
	return places
}

// secretRestOf returns the offset from which the rest of an argument is a secret.
func secretRestOf(word, previous string) (start int, isSecret bool) {
	followsFlag := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") && !strings.HasPrefix(word, "--")
	if followsFlag && IsName(previous) {
		return 0, !harmlessValue.MatchString(word)
	}
	name := assignment.FindStringSubmatch(word)
	isScript := previous == "-c" && strings.Contains(word, " ")
	if name == nil || isScript {
		return 0, false
	}
	start = len(name[0])
	return start, IsName(name[1]) && !harmlessValue.MatchString(word[start:])
}
