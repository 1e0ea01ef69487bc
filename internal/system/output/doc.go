// Package output writes the files that commands produce, and never replaces or deletes a file that they did not write.
//
// A [Dir] is a directory such as that of --out. It keeps a list of the files that were written into it, with their checksums, so a
// file that a user has added or changed belongs to the user. A [File] is a single file such as that of --trace. It has no list
// beside it, and is known by its content.
//
// Both can be checked before a long run, and both check again when they write. Neither ever replaces an input of the command.
// The package renders nothing: it receives bytes.
package output
