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
// [Schema.Encode] and [Print] go the other way, and [Schema.Apply] edits the tree as simrun's --set does. [Schema.Follow] tells
// an editor of the text where that edit belongs.
//
// The parser is goccy/go-yaml, although the importer uses yaml.v3. That library gives no column for a syntax error, and it
// refuses or misreads text that a scenario may have, such as { url: http://host/?a=1 }, {acks:all} and JSON's escape \/.
//
// Scalars stay text until they are decoded: what a value means depends on its key, never on how it looks.
package yamltree
