// Command published simulates published benchmarks of Apache Kafka, and compares the figures. It runs in the repository's root.
//
//	published [-jobs N] [-causes] [-set PATH=VALUE]... [ROW...]
//	published -scenario ROW
//
// Without rows it simulates all of them. Without rows and -set it writes docs/appendix/published.md and the error that the
// package accuracy embeds.
// The name clouds stands for the rows on MSK and GKE; by itself, it writes their part of the page. Their set-ups are in msk.yaml.tmpl
// and gke.yaml.tmpl.
//
// make published simulates every row in about nine minutes of CPU time, and writes the tables and accuracy.json. make published
// ROWS="c-all rate-s-1" only prints those rows. PUBLISHED_FLAGS=-causes adds where the time went, and PUBLISHED_FLAGS=-scenario
// prints a row's scenario instead. PUBLISHED_FLAGS="-set cluster.network.same_zone=100us" changes a key in the chosen rows, to show
// how much a figure depends on it.
//
// docs/appendix/published.md describes the set-up of the benchmarks, how the simulation differs from it, and why some rows miss.
package main
