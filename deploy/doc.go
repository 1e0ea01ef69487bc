// Package deploy holds no code. Its tests use the archive, the Compose file and the GitHub
// Action's script as a user would. They build every command, so they need the tag dist: make dist-test.
package deploy
