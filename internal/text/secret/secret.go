// Package secret recognizes passwords, tokens and private keys, and hides them in whatever a command prints or writes.
//
// A secret is known by its name (ssl.key.password, PGPASSWORD), by its form (the password of a URL, a private key), or by its
// value, if a [Set] has seen that value under such a name or in such a form. Hiding a text twice changes nothing more.
// When in doubt the package hides, because a hidden value costs a reader less than a leaked one.
package secret

import (
	"regexp"
	"slices"
	"strings"
)

// Hidden stands in the place of a secret. It needs no quotes in a shell, a URL, YAML or JSON.
const Hidden = "HIDDEN"

var (
	secretWord = regexp.MustCompile(`(?i)pas+w|passphrase|passcode|(^|[^a-z])(pass|pwd?|sig|auth)\d*$|requirepass|` +
		`secret|token|credential|jaas|` +
		`(api|access|private|account|license|signing|encryption|master|subscription)[._-]?key|authorization|cookie|signature|` +
		`user[._-]?info|connection[._-]?string|(keystore|ssl)[._-]key([._-]pem)?$|bootstrap[._]scram|oauthbearer[._]config`)
	// aboutSecret matches the names of settings that only describe a secret, or say where it is.
	aboutSecret = regexp.MustCompile(`(?i)tokeniz|^(old)?pwd$|client[._]auth$|` +
		`[._-](file|path|dir|location|url|endpoint|class|type|source|provider|` +
		`mechanism|algorithm|enabled?|ms|seconds|stdin|failed)$`)
	// harmlessValue matches a switch, a template's placeholder, and a reference to a variable, a command or a config provider.
	harmlessValue = regexp.MustCompile(`^(|true|false|null|` + Hidden + `|\$[A-Z_][A-Z0-9_]*|\$\{[^}]*\}|\{[a-z_]+\}|\$\(.*)$`)
)

// IsName reports whether a property, variable, flag or header of this name holds a secret.
func IsName(name string) bool { return secretWord.MatchString(name) && !aboutSecret.MatchString(name) }

// Value returns what may be shown of the value of a property, variable or flag.
func Value(name, value string) string {
	if IsName(name) && !harmlessValue.MatchString(value) {
		return Hidden
	}
	return Hide(value)
}

var (
	// doubtfulName is much wider than secretWord.
	doubtfulName = regexp.MustCompile(`(?i)pass|pw|key|cred|auth|sasl|cert|private|salt|seed|pin|user|login|account`)
	// plainValue matches a small number, a version, and a few words in lower case, such as eu-west-1.
	plainValue = regexp.MustCompile(`^(-?\d{1,7}|\d{1,2}(\.\d{1,2}){1,2}|[a-z]{1,12}([-_.]([a-z]{1,12}|\d{1,2})){0,2})$`)
)

// IsPlain reports whether both the name and the value of a variable rule out a secret. It is for a variable that can hold anything,
// in a place where a hidden value costs little.
func IsPlain(name, value string) bool {
	return !secretWord.MatchString(name) && !doubtfulName.MatchString(name) && plainValue.MatchString(value)
}

// Hide returns free text, such as a message, a line of a log or a shell command, without the secrets that it can recognize.
func Hide(text string) string { return replace(text, find(text)) }

// span is the place of a secret in a text, in bytes.
type span struct{ start, end int }

// forms match secrets that need no name. The first group of each is the secret.
var forms = []*regexp.Regexp{
	regexp.MustCompile(`://[^\s/:@]*:([^\s"']+)@`),                                // scheme://user:password@host
	regexp.MustCompile(`https?://([^\s/:@]+)@`),                                   // https://token@host
	regexp.MustCompile(`\w:([^\s:"']+)@(?:tcp|unix)\(`),                           // MySQL's data source name in Go
	regexp.MustCompile(`jdbc:oracle:\w+:\w+/([^\s@]+)@`),                          // Oracle's user/password@host
	regexp.MustCompile(`(?s)PRIVATE KEY-----\s*([^-\s][^-]*?)\s*(?:-----END|$)`),  // PEM
	regexp.MustCompile(`\b(eyJ[\w-]{8,}\.[\w-]+\.[\w-]*)`),                        // a JSON Web Token
	regexp.MustCompile(`(?i)authorization["']?\s*[:=]\s*["']?\w+ +([\w.~+/=-]+)`), // the word after Basic or Bearer
	regexp.MustCompile(`\bBearer +([\w.~+/=-]{8,})`),
	regexp.MustCompile(`\buser_[\w.-]+ *= *"([^"]+)"`),                        // a user of JAAS's PlainLoginModule
	regexp.MustCompile(`(?:^|\s)(?:-u|--user)[ =]?["']?[^\s:"']+:([^\s"']+)`), // curl
	regexp.MustCompile(`\b(?:mysql|mariadb)\w* (?:[^|;&\n]* )?-p["']?([^\s"']+)`),
	regexp.MustCompile(`\b(?:redis|valkey)-cli (?:[^|;&\n]* )?-a +["']?([^\s"']+)`),
	regexp.MustCompile(`\b(?:mongosh|mongo|cqlsh|sshpass) (?:[^|;&\n]* )?-p +["']?([^\s"']+)`),
	regexp.MustCompile(`\bsqlcmd (?:[^|;&\n]* )?-P +["']?([^\s"']+)`),
}

var (
	// naming matches what stands before a value: a name with = or :, or a flag with a space.
	naming = regexp.MustCompile(`([\w.-]+)\\?["']?[ \t]*(?:=>|[=:])[ \t]*|(?:^|[\s"'])(--?[A-Za-z][\w.-]*) +`)
	// namingEntry matches the start of a variable in a list, as Kubernetes has it.
	namingEntry = regexp.MustCompile(`\bname["']?: *["']?([\w.-]+)["']?,?\s+["']?value["']?: *`)
	// namedValue matches the value itself, with or without quotes. The one group that matches is the value.
	namedValue = regexp.MustCompile(`^(?:"((?:\\.|[^"\\\n])*)|\\"(.*?)\\"|'([^'\n]*)|([^\s"']+))`)
	// nextAssignment ends a value without quotes in a query or a connection string.
	nextAssignment = regexp.MustCompile(`[;&,][\w.]+=`)
)

// findForms returns the places of the secrets that need no name.
func findForms(text string) (found []span) {
	for _, form := range forms {
		for _, match := range form.FindAllStringSubmatchIndex(text, -1) {
			if !harmlessValue.MatchString(text[match[2]:match[3]]) {
				found = append(found, span{match[2], match[3]})
			}
		}
	}
	return found
}

// find returns the places of the secrets of a text. They may overlap.
func find(text string) []span {
	if !strings.ContainsAny(text, ":= \n") && !strings.Contains(text, "eyJ") { // most texts are one plain word
		return nil
	}
	found := findForms(text)
	for _, match := range naming.FindAllStringSubmatchIndex(text, -1) {
		name, start := matchedGroup(match), match[1]
		isFlagWithoutValue := match[4] >= 0 && strings.HasPrefix(text[start:], "--")
		isVerdict := strings.HasPrefix(text[name.start:], "PASS:")
		if IsName(text[name.start:name.end]) && !isFlagWithoutValue && !isVerdict {
			found = append(found, valueAt(text, start))
		}
	}
	for _, match := range namingEntry.FindAllStringSubmatchIndex(text, -1) {
		if IsName(text[match[2]:match[3]]) {
			found = append(found, valueAt(text, match[1]))
		}
	}
	return slices.DeleteFunc(found, func(s span) bool { return harmlessValue.MatchString(text[s.start:s.end]) })
}

// valueAt returns the place of the value that begins at an offset, without its quotes.
func valueAt(text string, offset int) span {
	match := namedValue.FindStringSubmatchIndex(text[offset:])
	if match == nil {
		return span{offset, offset}
	}
	value := matchedGroup(match)
	hasQuotes := value.start > 0
	if hasQuotes {
		return span{offset + value.start, offset + value.end}
	}
	word := text[offset : offset+value.end]
	if next := nextAssignment.FindStringIndex(word); next != nil {
		word = word[:next[0]]
	}
	if !strings.HasPrefix(word, "${") {
		word = strings.TrimRight(word, ",;)]}")
	}
	return span{offset, offset + len(word)}
}

// matchedGroup returns the place of the first group that took part in a match.
func matchedGroup(match []int) span {
	i := 2
	for match[i] < 0 {
		i += 2
	}
	return span{match[i], match[i+1]}
}

// replace puts Hidden in each place. Places that overlap or touch become one.
func replace(text string, places []span) string {
	if len(places) == 0 {
		return text
	}
	slices.SortFunc(places, func(a, b span) int { return a.start - b.start })
	var out strings.Builder
	done := 0
	for i, place := range places {
		if i == 0 || place.start > done {
			out.WriteString(text[done:place.start] + Hidden)
		}
		done = max(done, place.end)
	}
	return out.String() + text[done:]
}
