#!/usr/bin/env bash
# The step of action.yml that runs simrun. It takes SCENARIOS or CHECK, and FLAGS, BASELINE, RUNS, SEED, OUT and SIMRUN
# from the environment, and exits as simrun does.
set -uo pipefail

if [ -n "${CHECK:-}" ] && [ -n "${SCENARIOS:-}" ]; then
	echo "Give the input 'check' or the input 'scenarios', not both. Use two steps, each with its own 'out' and 'artifact'." >&2
	exit 2
fi

# One file, pattern or built-in name on each line, so that paths may contain spaces.
scenarios=()
while read -r line; do
	line=${line%$'\r'}
	[ -n "$line" ] || continue
	# Without globstar, ** would match one directory only, and the other scenarios would be skipped silently.
	if [[ $line == *'**'* ]] && ! shopt -s globstar 2>/dev/null; then
		echo "The pattern '$line' needs bash 4 or later for **: install it, or list each directory." >&2
		exit 2
	fi
	before=${#scenarios[@]}
	IFS= # expand the pattern, but do not split it
	for file in $line; do
		[[ -f $file || -d $file && -n ${CHECK:-} ]] && scenarios+=("$file")
	done
	unset IFS
	if [ "${#scenarios[@]}" = "$before" ]; then
		scenarios+=("$line") # a built-in name, or an error that simrun explains
	fi
done <<<"${CHECK:-}${SCENARIOS:-}"
if [ "${#scenarios[@]}" = 0 ]; then
	echo "The input 'scenarios' is empty: give a file, a pattern or a built-in name on each line, or use 'check'." >&2
	exit 2
fi

if [ -z "${CHECK:-}" ] && [ -n "${FLAGS:-}${BASELINE:-}" ]; then
	echo "::warning::The inputs 'flags' and 'baseline' have no effect beside 'scenarios'. They belong to 'check'."
fi

arguments=(--runs "${RUNS:-1}")
if [ -n "${CHECK:-}" ]; then
	arguments=(check ${RUNS:+--runs "$RUNS"} ${BASELINE:+--baseline "$BASELINE"})
	# A flag, and the rest of its line as one value.
	while read -r flag value; do
		arguments+=(${flag:+"$flag"} ${value:+"$value"})
	done < <(tr -d '\r' <<<"${FLAGS:-}")
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
"$SIMRUN" "${arguments[@]}" --quiet ${SEED:+--seed "$SEED"} --out "$OUT" -- "${scenarios[@]}" 2>&1 | tee "$log"
status=${PIPESTATUS[0]}

if [ -n "${CHECK:-}" ] && [[ $status == [013] ]]; then
	echo "sarif=$OUT/check.sarif" >>"${GITHUB_OUTPUT:-/dev/null}"
	cat "$OUT/summary.md"
else
	echo "### Windtunnel"
	echo
	# Indented, because a scenario's text could end a fenced block. A summary holds 1 MiB.
	head -c 500000 "$log" | sed 's/^/    /'
fi >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
{
	echo "status=$status"
	echo "junit=$OUT/junit.xml"
} >>"${GITHUB_OUTPUT:-/dev/null}"
exit "$status"
