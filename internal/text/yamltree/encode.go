package yamltree

import (
	"reflect"
	"strconv"
)

// Encode returns the tree of the struct to which from points. Keys that hold their default are left out.
func (s *Schema) Encode(from any) *Node { return s.encodeStruct(reflect.ValueOf(from).Elem()) }

func (s *Schema) encodeStruct(v reflect.Value) *Node {
	out, blank := Map(), s.blank(v.Type())
	for _, f := range s.Fields(v.Type()) {
		value := f.Get(v)
		if !f.Required && saysNothing(f, value, f.Get(blank)) {
			continue
		}
		if encoded := s.encodeValue(reflect.Indirect(value), f); encoded != nil {
			out.Add(f.Key, encoded)
		}
	}
	return out
}

// saysNothing reports whether an optional key can be left out.
func saysNothing(f *Field, value, byDefault reflect.Value) bool {
	emptyList := value.Kind() == reflect.Slice && value.Len() == 0
	unchosen := len(f.Words) > 0 && value.IsZero() // a struct built in code has left the choice to the default
	return emptyList || unchosen || reflect.DeepEqual(value.Interface(), byDefault.Interface())
}

func (s *Schema) encodeValue(v reflect.Value, f *Field) *Node {
	if c, ok := s.codecs[v.Type()]; ok {
		return c.encode(v)
	}
	switch v.Kind() {
	case reflect.Bool:
		return Text(strconv.FormatBool(v.Bool()))
	case reflect.String:
		return Text(v.String())
	case reflect.Struct:
		return s.encodeStruct(v)
	}
	out := List()
	if f.Named {
		out = Map()
	}
	for i := range v.Len() {
		if f.Named {
			out.Keys = append(out.Keys, Text(v.Index(i).FieldByName("Name").String()))
		}
		out.Values = append(out.Values, s.encodeValue(v.Index(i), f))
	}
	return out
}
