package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file names a commit that comes before other work. The drills commit after the work, so they cannot show that loss.

// commitMethods commit an offset, or mark it for the next commit.
var commitMethods = strings.Fields(`acknowledge ack Ack commitSync commitAsync commitOffsets commitMessage commitMessageSync resolveOffset
	store_offsets MarkMessage MarkOffset MarkCommitRecords CommitRecords CommitUncommittedOffsets CommitMessages CommitMessage
	CommitOffsets StoreMessage StoreOffsets StoreOffset commit Commit`)

// noWork matches the functions that log, count, wait, clean up or make an error, and the keywords that look like calls.
var noWork = regexp.MustCompile(`(?i)^(` +
	`(log_?)?(trace|debug|info|information|warn|warning|error|fatal|exception|log|print)(f|w|ln|context|msg)?|` +
	`writeline|sprintf|msgf?|panic|wrapf?|\w*exception|inc|increment\w*|countdown|sleep|delay|heartbeat|clear|close|stop|unlock|done|` +
	`code|len|if|for|foreach|while|switch|catch|return|func|function)$`)

// logger matches the object with which a statement of the log begins.
var logger = regexp.MustCompile(`(?i)^_?(log|logger|logrus|slog|log_?event)$`)

// nameEarlyCommits takes the call of a function for a commit too, if that function commits before it does any work.
func (x *index) nameEarlyCommits(read []*program.File) {
	var helpers []string
	for _, f := range read {
		for _, i := range commitsIn(f, commitMethods...) {
			if around := f.FunctionsAround(i); len(around) > 0 && !worksBefore(i, around[0]) {
				helpers = lists.AppendNew(helpers, around[0].Name)
			}
		}
	}
	for _, f := range read {
		helperCalls := lists.Filter(f.FindAll(lists.Without(helpers, commitMethods)...), func(i int) bool { return isCalledAt(f, i) })
		for _, i := range append(commitsIn(f, commitMethods...), helperCalls...) {
			// Each line has its own gap, so that an accepted gap covers no work that moves behind the commit later.
			x.nameEach(f, callsAfter(f, i), fact.InRestarts, "this runs after the consumer's commit, so a restart may skip it. "+
				"Commit last, or test the service itself with simrun exec.")
		}
	}
}

func commitsIn(f *program.File, methods ...string) []int {
	return lists.Filter(f.FindAll(methods...), func(i int) bool { return isCommit(f, i) })
}

// isCalledAt is false for the name in a function's header.
func isCalledAt(f *program.File, name int) bool {
	defines := func(fn *program.Function) bool { return fn.Name == f.At(name).Text && fn.Header().Has(name) }
	return f.Is(name+1, "(") && !slices.ContainsFunc(f.Functions, defines)
}

func isWork(f *program.File, i int) bool {
	name := f.At(i)
	isCall := name.Kind == program.Name && f.Is(i+1, "(") && !slices.Contains(commitMethods, name.Text)
	return isCall && !noWork.MatchString(name.Text) && !logger.MatchString(f.StatementOf(i).First().Text)
}

func worksBefore(commit int, fn *program.Function) bool {
	for i := fn.Body.From; i < commit; i++ {
		if isWork(fn.Body.File, i) {
			return true
		}
	}
	return false
}

var automaticStore = regexp.MustCompile(`(?i)auto.?offset.?store`)

// nameNeedlessStores names the calls that store an offset after the work, if librdkafka also stores each offset before the work.
func (x *index) nameNeedlessStores(read []*program.File) {
	setsStore := func(f *program.File) bool {
		return slices.ContainsFunc(f.Tokens, func(t program.Token) bool { return automaticStore.MatchString(t.Text) })
	}
	for _, f := range read {
		stores := commitsIn(f, "store_offsets", "StoreMessage", "StoreOffsets", "StoreOffset")
		if len(stores) > 0 && !slices.ContainsFunc(read, setsStore) {
			x.nameEach(f, stores, fact.InRestarts, "no program sets enable.auto.offset.store=false, so the consumer may commit a record "+
				"before this call, and a restart may skip that record. Set that property.")
		}
	}
}

// isCommit tells a consumer's commit from a database's by the name or the declaration of the object.
func isCommit(f *program.File, method int) bool {
	if !f.Is(method-1, ".", "?.") || !f.Is(method+1, "(") {
		return false
	}
	object := f.At(method - 2).Text
	isConsumer := func(text string) bool { return strings.Contains(strings.ToLower(text), "consumer") }
	return !f.Is(method, "commit", "Commit") || isConsumer(object) ||
		slices.ContainsFunc(declarationsOf(f, object), func(e program.Expr) bool { return isConsumer(e.Text()) })
}

// callsAfter returns the work that may follow a call, up to the end of its function or of its loop's turn.
func callsAfter(f *program.File, call int) (work []int) {
	statement := f.StatementOf(call)
	block, next := f.At(statement.From).Parent, statement.To
	for {
		ends := false
		for ; next < len(f.Tokens) && f.Encloses(block, next) && !(f.At(next).Parent == block && f.Is(next, "case", "default")); next++ {
			ends = ends || f.At(next).Parent == block && f.Is(next, "return", "continue", "break", "throw", "raise")
			if isWork(f, next) {
				work = append(work, next)
			} else if f.Is(next+1, "(") && (f.Is(next-1, ".", "?.", "new") || f.Is(next, "print")) { // and so skip the getters in a message
				next = f.At(next + 1).Partner
			}
		}
		if ends || block < 0 || !isBranch(f, block) {
			return work
		}
		block, next = f.At(block).Parent, endOfBranches(f, block)
	}
}

// isBranch reports whether the statements after a block run next. That is not so for a loop or a function.
func isBranch(f *program.File, block int) bool {
	header := block - 1
	for header >= 0 && !f.Is(header, "{", "}") && (!f.Is(header, ";") || !f.At(header).IsImplied() && f.Language == program.Go) {
		if f.At(header).Partner > 0 && f.Is(header, ")", "]") {
			header = f.At(header).Partner
		}
		header--
	}
	return f.Is(header+1, "if", "elif", "else", "try", "catch", "except", "finally", "with", "using", "synchronized")
}

// endOfBranches returns the first token after a block and its alternatives.
func endOfBranches(f *program.File, block int) int {
	end := f.At(block).Partner + 1
	for f.Is(end, "else", "elif", "catch", "except") {
		for end < len(f.Tokens) && !f.At(end).IsBlock && !f.Is(end, ";") {
			end++
		}
		end = max(end, f.At(end).Partner) + 1
	}
	return end
}
