package seeded

import (
	"encoding/json"
	"fmt"
	"os"
	"time"
)

// Settings are the flags of simrun test, which reach each test binary through its environment.
type Settings struct {
	Seed  uint64
	Cases int           // of each test; 0 is no limit
	For   time.Duration // of each test; 0 is no limit
	// Shard counts from 0. It has the cases whose number leaves that remainder when it is divided by Shards.
	Shard, Shards int
	Jobs          int
	Case          string // the file of the only case to run
	Verify        bool   // run every case twice
	Out           string // the directory for reports
	// Progress is a file whose new lines simrun prints, because go test hides the output of a test until the test has failed.
	Progress string

	// These three make up a command that repeats a test.
	Directory string // in which simrun runs
	Command   string // such as "go tool simrun test"
	Flags     string // that bear on the build or the test, each after a space
}

const settingsVariable = "SIMRUN_TEST"

// Environment returns the variables for go test. The runtime has no JSON parser, so it gets its values one by one.
func (s *Settings) Environment() []string {
	text, _ := json.Marshal(s) // it has only numbers and strings
	return []string{
		settingsVariable + "=" + string(text), fmt.Sprint("SIMRUN_TEST_SEED=", s.Seed),
		"SIMRUN_TEST_DIRECTORY=" + s.Directory, "SIMRUN_TEST_COMMAND=" + s.Command, "SIMRUN_TEST_FLAGS=" + s.Flags,
	}
}

// ReadSettings returns the settings of this process.
func ReadSettings() (s Settings, err error) {
	if err := json.Unmarshal([]byte(os.Getenv(settingsVariable)), &s); err != nil {
		return s, fmt.Errorf("this test binary has a seeded runtime, so only simrun test can start it: %w", err)
	}
	return s, nil
}
