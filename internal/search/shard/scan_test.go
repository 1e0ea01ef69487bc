package shard

import (
	"fmt"
	"strings"
	"testing"
)

// Goal: a record from outside the work cannot stand in for a missing one.
func TestUnitsOfAShard(t *testing.T) {
	for unit, belongs := range map[int]bool{-2: false, 0: true, 1: false, 2: true, 4: false} {
		text := fmt.Sprintf("{\"format\":1,\"shard\":1,\"shards\":2,\"units\":4}\n{\"unit\":%d}\n", unit)
		if _, err := scan(strings.NewReader(text), "journal"); (err == nil) != belongs {
			t.Errorf("unit %d of 4 in shard 1/2: %v", unit, err)
		}
	}
}

func TestMissingShardsAreNamed(t *testing.T) {
	for present, want := range map[string]string{
		"xxx": "", "x-x": "shard 2/3 is missing", "--x": "shards 1-2 of 3 are missing", "-x-": "shards 1,3 of 3 are missing",
	} {
		paths := []string{""}
		for _, c := range present {
			paths = append(paths, strings.Trim(string(c), "-"))
		}
		if got := missingShards(paths); got != want {
			t.Errorf("%s: %q, want %q", present, got, want)
		}
	}
}

func TestSpecAsAFlag(t *testing.T) {
	for text, valid := range map[string]bool{
		"1/1": true, "8/8": true, "1/100000": true, "1/100001": false, "0/8": false, "9/8": false, "1/0": false, "x/8": false, "1/x": false,
	} {
		var s Spec
		if err := s.Set(text); (err == nil) != valid || valid && s.String() != text {
			t.Errorf("%s: %v, %v", text, s, err)
		}
	}
}
