package secret

import "reflect"

// HideInFields hides the secrets in every exported string of a value, at any depth. It is for a result that quotes an outside
// program, whose text can be in any field. The value must have no cycle.
func HideInFields[T any](secrets *Set, value *T) { secrets.hideInValue(reflect.ValueOf(value)) }

func (s *Set) hideInValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.CanSet() {
			v.SetString(s.Hide(v.String()))
		}
	case reflect.Pointer:
		s.hideInValue(v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() || field.Anonymous {
				s.hideInValue(value)
			}
		}
	case reflect.Slice, reflect.Array:
		if isNumber := v.Type().Elem().Kind() <= reflect.Complex128; isNumber {
			return
		}
		for i := range v.Len() {
			s.hideInValue(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			hiddenKey, hiddenValue := s.hiddenCopy(key), s.hiddenCopy(v.MapIndex(key))
			v.SetMapIndex(key, reflect.Value{})
			v.SetMapIndex(hiddenKey, hiddenValue)
		}
	}
}

// hiddenCopy is for the keys and values of a map, which cannot be changed in place.
func (s *Set) hiddenCopy(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	s.hideInValue(copied)
	return copied
}
