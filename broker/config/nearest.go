package config

import "github.com/windtunnel/windtunnel/internal/text/spelling"

// Nearest returns the candidate that word was most likely meant to be, or "" when no candidate is near.
// Of equally near candidates the first wins.
func Nearest(word string, candidates []string) string { return spelling.Nearest(word, candidates) }
