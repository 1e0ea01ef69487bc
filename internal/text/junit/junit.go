// Package junit writes the XML of test results that CI systems read.
package junit

import (
	"bytes"
	"encoding/xml"
	"fmt"
)

// Suites is the root of a file.
type Suites struct {
	XMLName  xml.Name `xml:"testsuites"`
	Name     string   `xml:"name,attr"`
	Tests    int      `xml:"tests,attr"`
	Failures int      `xml:"failures,attr"`
	Errors   int      `xml:"errors,attr"`
	Skipped  int      `xml:"skipped,attr"`
	Time     string   `xml:"time,attr"`
	Suites   []*Suite `xml:"testsuite"`
}

// Suite is a group of cases.
type Suite struct {
	Name     string `xml:"name,attr"`
	Tests    int    `xml:"tests,attr"`
	Failures int    `xml:"failures,attr"`
	Errors   int    `xml:"errors,attr"`
	Skipped  int    `xml:"skipped,attr"`
	Time     string `xml:"time,attr"`
	Cases    []Case `xml:"testcase"`
	// Output has what concerns the whole suite.
	Output string `xml:"system-out,omitempty"`

	Seconds float64 `xml:"-"`
}

// Case is one check. Without Failure, Error and Skipped it has passed.
type Case struct {
	Class   string `xml:"classname,attr"`
	Name    string `xml:"name,attr"`
	Time    string `xml:"time,attr"`
	File    string `xml:"file,attr,omitempty"`
	Failure *Text  `xml:"failure,omitempty"`
	Error   *Text  `xml:"error,omitempty"`
	Skipped *Text  `xml:"skipped,omitempty"`
	// Output says what the check covered.
	Output string `xml:"system-out,omitempty"`
}

// Text says why a case has not passed.
type Text struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// Add appends cases, and counts them.
func (s *Suite) Add(cases ...Case) {
	for i := range cases {
		s.Tests++
		switch k := &cases[i]; {
		case k.Failure != nil:
			s.Failures++
		case k.Error != nil:
			s.Errors++
		case k.Skipped != nil:
			s.Skipped++
		}
	}
	s.Cases = append(s.Cases, cases...)
}

// Marshal returns a whole file.
func Marshal(list ...*Suite) ([]byte, error) {
	all := Suites{Name: "windtunnel", Suites: list}
	seconds := 0.0
	for _, s := range all.Suites {
		s.Time = Time(s.Seconds)
		seconds += s.Seconds
		all.Tests += s.Tests
		all.Failures += s.Failures
		all.Errors += s.Errors
		all.Skipped += s.Skipped
	}
	all.Time = Time(seconds)
	var b bytes.Buffer
	b.WriteString(xml.Header)
	e := xml.NewEncoder(&b)
	e.Indent("", "  ")
	if err := e.Encode(all); err != nil {
		return nil, fmt.Errorf("encode JUnit XML: %w", err)
	}
	b.WriteByte('\n')
	return b.Bytes(), nil
}

// Time is the value of a time attribute.
func Time(seconds float64) string { return fmt.Sprintf("%.3f", seconds) }
