// Package jaas reads JAAS files, and the one kind of JAAS configuration that Kafka's properties
// hold: a login module with a control flag and options.
//
//	org.apache.kafka.common.security.plain.PlainLoginModule required
//	  username="admin" password="admin-secret" user_alice="alice-secret";
//
// It is strict: what it does not understand is an error, since a user that was
// silently left out would be noticed too late.
package jaas

import (
	"fmt"
	"strings"
)

// The login modules, by mechanism.
const (
	PlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule"
	ScramModule = "org.apache.kafka.common.security.scram.ScramLoginModule"
	OAuthModule = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
)

// Entry is one login module.
type Entry struct {
	Module   string
	Username string // empty: none
	Password string
	// Users are the passwords that a PLAIN server accepts, by name.
	Users map[string]string
}

// optionsMax bounds the options of an entry.
const optionsMax = 10_000

// Login is a login module and its options, whatever they mean.
type Login struct {
	Module  string
	Options []Option // in the order of the text
}

// Option is one name=value of a login module.
type Option struct{ Name, Value string }

// Get returns the value of an option, or "" if it is not set.
func (l *Login) Get(name string) string {
	for _, o := range l.Options {
		if o.Name == name {
			return o.Value
		}
	}
	return ""
}

// ParseLogin checks only the syntax, for clients, whose modules have other options than
// a broker's. Values may be in double or single quotes, and comments are Java's. Errors
// never show a password.
func ParseLogin(text string) (*Login, error) {
	p := parser{text: text}
	l, err := p.login()
	if p.space(); err == nil && p.text != "" {
		return nil, fmt.Errorf("there is text after the semicolon: a property holds one login module")
	}
	return l, err
}

// login reads a login module up to its semicolon.
func (p *parser) login() (*Login, error) {
	l := &Login{Module: p.word()}
	if l.Module == "" {
		return nil, fmt.Errorf("expected a login module, such as %s", PlainModule)
	}
	switch flag := p.word(); strings.ToLower(flag) {
	case "required", "requisite", "sufficient", "optional":
	default:
		return nil, fmt.Errorf("expected the control flag %q after the login module, got %q", "required", flag)
	}
	seen := make(map[string]bool)
	for !p.end() {
		name, value, err := p.option()
		if err != nil {
			return nil, err
		}
		if seen[name] {
			return nil, fmt.Errorf("option %q is given twice", name)
		}
		if seen[name] = true; len(seen) > optionsMax {
			return nil, fmt.Errorf("more than %d options", optionsMax)
		}
		l.Options = append(l.Options, Option{name, value})
	}
	if p.err != nil {
		return nil, p.err
	}
	return l, nil
}

// Parse reads a broker's entry. Errors never show a password.
func Parse(text string) (*Entry, error) {
	l, err := ParseLogin(text)
	if err != nil {
		return nil, err
	}
	if l.Module != PlainModule && l.Module != ScramModule && l.Module != OAuthModule {
		return nil, fmt.Errorf("login module %q is not supported; use %s, %s or %s", l.Module, PlainModule, ScramModule, OAuthModule)
	}
	e := &Entry{Module: l.Module, Users: make(map[string]string)}
	for _, o := range l.Options {
		if err := e.set(o.Name, o.Value); err != nil {
			return nil, err
		}
	}
	if (e.Username == "") != (e.Password == "") {
		return nil, fmt.Errorf("options username and password must be set together")
	}
	return e, nil
}

func (e *Entry) set(name, value string) error {
	user, isUser := strings.CutPrefix(name, "user_")
	switch {
	case name == "serviceName" || name == "debug": // only Kerberos reads them, but many files set them for every mechanism
	case e.Module == OAuthModule && (strings.HasPrefix(name, "unsecuredLogin") || name == "clientId" || name == "clientSecret" || name == "scope"):
		// They say how Kafka obtains its own token. A node reads that from a file.
	case value == "":
		return fmt.Errorf("option %q is empty", name)
	case name == "username" && e.Module != OAuthModule:
		e.Username = value
	case name == "password" && e.Module != OAuthModule:
		e.Password = value
	case isUser && user != "" && e.Module == PlainModule:
		e.Users[user] = value
	default:
		return fmt.Errorf("option %q is not one of %s's", name, e.Module)
	}
	return nil
}

// parser walks over the text.
type parser struct {
	text string
	err  error
}

// space skips white space and comments.
func (p *parser) space() {
	for {
		p.text = strings.TrimLeft(p.text, " \t\r\n")
		switch {
		case strings.HasPrefix(p.text, "//"):
			_, p.text, _ = strings.Cut(p.text, "\n")
		case strings.HasPrefix(p.text, "/*"):
			_, p.text, _ = strings.Cut(p.text[2:], "*/")
		default:
			return
		}
	}
}

// word reads up to white space, "=", ";" or a quote.
func (p *parser) word() string {
	p.space()
	n := strings.IndexAny(p.text, " \t\r\n=;\"'")
	if n < 0 {
		n = len(p.text)
	}
	w := p.text[:n]
	p.text = p.text[n:]
	return w
}

// end tells whether the entry ends here: with a semicolon.
func (p *parser) end() bool {
	p.space()
	switch {
	case p.text == "" || p.text[0] == '}':
		p.err = fmt.Errorf("the entry must end with a semicolon")
	case p.text[0] != ';':
		return false
	default:
		p.text = p.text[1:]
	}
	return true
}

func (p *parser) option() (name, value string, err error) {
	name = p.word()
	if name == "" {
		return "", "", fmt.Errorf("expected an option such as username=\"admin\"")
	}
	p.space()
	if !strings.HasPrefix(p.text, "=") { // the word may be the rest of a password
		return "", "", fmt.Errorf("an option has no =: write name=\"value\", with a backslash before a quotation mark in the value")
	}
	p.text = p.text[1:]
	p.space()
	if strings.IndexAny(p.text, `"'`) != 0 {
		if value = p.word(); value == "" {
			return "", "", fmt.Errorf("option %q has no value", name)
		}
		if strings.IndexAny(p.text, `"'=`) == 0 {
			return "", "", fmt.Errorf("the value of option %q needs double quotes around it", name)
		}
		return name, value, nil
	}
	var b strings.Builder
	for i := 1; i < len(p.text); i++ {
		switch c := p.text[i]; {
		case c == p.text[0]:
			p.text = p.text[i+1:]
			return name, b.String(), nil
		case c == '\\' && i+1 < len(p.text):
			i++
			b.WriteByte(p.text[i])
		case c == '\\':
		default:
			b.WriteByte(c)
		}
	}
	return "", "", fmt.Errorf("the quotation mark of option %q is not closed", name)
}
