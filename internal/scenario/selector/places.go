package selector

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/record"
)

// placesMax bounds the fields of one record that Places lists.
const placesMax = 64

// Places lists the selectors that find something in a record's contents.
func Places(r *record.Record) []Selector {
	places := appendFields(nil, "", withoutFraming(r.Value))
	places = append(places, Selector{kind: byKey, text: "key"}, Selector{kind: byValue, text: "value"})
	for _, h := range r.Headers[:min(len(r.Headers), placesMax)] {
		places = append(places, Selector{kind: byHeader, text: "header:" + string(h.Key), name: string(h.Key)})
	}
	return places
}

// PlacesInArrays lists the selectors for the first element of each array in a record's value, which Places leaves out.
func PlacesInArrays(r *record.Record) (places []Selector) {
	open := func(path string, value []byte) {
		var array []json.RawMessage
		if len(places) < placesMax && json.Unmarshal(value, &array) == nil && len(array) > 0 {
			places = appendFields(places, path, array[0])
		}
	}
	openField := func(field Selector) {
		value, _ := field.ID(r, Position{})
		open(field.name+".0", value)
	}
	value := withoutFraming(r.Value)
	open("0", value)
	for _, field := range appendFields(nil, "", value) {
		openField(field)
	}
	for i := 0; i < len(places); i++ { // the list grows while inner arrays are opened
		openField(places[i])
	}
	return places
}

func appendFields(places []Selector, path string, value []byte) []Selector {
	var object map[string]json.RawMessage
	if json.Unmarshal(value, &object) != nil && path != "" {
		return append(places, Selector{kind: byJSON, text: "json:" + path, name: path})
	}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if len(places) < placesMax && strings.Count(path, ".") < placesMax && !strings.ContainsAny(name, ".,") {
			places = appendFields(places, strings.TrimPrefix(path+"."+name, "."), object[name])
		}
	}
	return places
}
