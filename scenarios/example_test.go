package scenarios_test

import (
	"errors"
	"fmt"
	"log"

	"github.com/windtunnel/windtunnel/scenarios"
)

// Load a shipped scenario with one key changed, and find the place of a mistake in a file.
func Example() {
	text, err := scenarios.ReadShipped("smoke")
	if err != nil {
		log.Fatal(err)
	}
	s, err := scenarios.LoadWith(text, "smoke.yaml", []scenarios.Setting{{Path: "duration", Value: "2m"}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(s.Name, s.Duration)

	_, err = scenarios.Load([]byte("name: [mine"), "mine.yaml")
	if mistake, is := errors.AsType[*scenarios.Error](err); is {
		fmt.Println("a mistake in", mistake.File, "on line", mistake.Line)
	}
	// Output:
	// smoke 2m0s
	// a mistake in mine.yaml on line 1
}
