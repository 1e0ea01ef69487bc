// Package deploy holds no code. Its tests use the archive, the Compose file, the GitHub Action
// and the files for many machines as a user would. They build every command, so they need the
// tag dist: make dist-test. The test on a real Slurm also needs the tag slurm: make slurm-test.
package deploy
