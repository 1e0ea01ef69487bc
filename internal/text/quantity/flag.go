package quantity

import (
	"errors"
	"fmt"
	"time"
)

// Err returns the problem as an error, or nil.
func (p *Problem) Err() error {
	switch {
	case p == nil:
		return nil
	case p.Suggestion == "":
		return errors.New(p.Message)
	}
	return fmt.Errorf("%s; did you mean %s?", p.Message, p.Suggestion)
}

// DurationFlag is a command line flag that reads a duration as a scenario file does. It works with flag and pflag.
type DurationFlag time.Duration

// Set reads the flag's value.
func (f *DurationFlag) Set(text string) error {
	d, problem := Duration(text)
	if problem == nil {
		*f = DurationFlag(d)
	}
	return problem.Err()
}

// String is the flag's value. Zero is "0", for which pflag prints no default.
func (f *DurationFlag) String() string {
	if *f == 0 {
		return "0"
	}
	return time.Duration(*f).String()
}

// Type names the flag's value in the help.
func (*DurationFlag) Type() string { return "duration" }
