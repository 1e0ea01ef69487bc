package selector

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
)

func TestPlacesInArrays(t *testing.T) {
	for value, want := range map[string]string{
		`[{"headers": {}, "body": "order-1"}]`:   "json:0.body=order-1",
		`{"id": 1, "records": [{"ids": [7,8]}]}`: "json:records.0.ids=[7,8] json:records.0.ids.0=7",
		`{"id": 1, "tags": []}`:                  "",
		`text`:                                   "",
	} {
		r := &record.Record{Value: []byte(value)}
		var found []string
		for _, place := range PlacesInArrays(r) {
			id, _ := place.ID(r, Position{})
			found = append(found, place.String()+"="+string(id))
		}
		if got := strings.Join(found, " "); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}

func TestPlacesInArraysAreBounded(t *testing.T) {
	deep := &record.Record{Value: []byte(strings.Repeat("[", 2*placesMax) + strings.Repeat("]", 2*placesMax))}
	if got := len(PlacesInArrays(deep)); got != placesMax {
		t.Errorf("got %d places, want %d", got, placesMax)
	}
}
