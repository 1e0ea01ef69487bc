// Package yamltree reads and writes the YAML of scenario files. It knows none of their keys: a [Schema] describes them
// with tagged structs. No other package writes a scenario's YAML.
//
// A file passes through four forms:
//
//	text       Source.Parse        a tree of Nodes, each with its line and column
//	tree       Source.Canonical    the same, with each key in its documented spelling
//	           Source.ExpandNamed  the same, with defaults and ranges of names written out
//	structs    Decoder.Decode      and the place of every value, for the errors of later checks
//
// [Schema.Encode] and [Print] go the other way, and [Schema.Apply] edits the tree as simrun's --set does.
//
// Scalars stay text until they are decoded: what a value means depends on its key, never on how it looks.
package yamltree
