#!/usr/bin/env bash
# The step of action.yml that builds simrun into the directory $1. It builds with the newest patch of the Go release in go.mod, which
# it unpacks into $1/go. It does not use actions/setup-go, whose changes to the PATH of the user's later steps cannot be undone.
set -euo pipefail

fail() {
	echo "$*" >&2
	exit 2
}

root=$(cd "$(dirname "$0")/.." && pwd)
mkdir -p "$1"
cd "$1"
downloads=${GO_DOWNLOAD_BASE_URL:-https://go.dev/dl}
release=$(sed -n 's/^go \([0-9]*\.[0-9]*\).*/\1/p' "$root/go.mod")

case $RUNNER_OS in
Linux) system=linux format=tar.gz ;;
macOS) system=darwin format=tar.gz ;;
Windows) system=windows format=zip ;;
*) fail "The Action does not know the system $RUNNER_OS. Use a runner with Linux, macOS or Windows." ;;
esac
case $RUNNER_ARCH in
X64) processor=amd64 ;;
ARM64) processor=arm64 ;;
*) fail "The Action does not know the processor $RUNNER_ARCH. Use a runner with X64 or ARM64." ;;
esac

download() {
	curl --fail --silent --show-error --location --retry 3 --output "$2" "$downloads/$1" ||
		fail "The Action cannot download Go from $downloads. Set GO_DOWNLOAD_BASE_URL if your runners need a mirror."
}

sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi; }

# newest_archive prints the name and the SHA-256 sum of an archive. Each archive is one object in the list of releases.
newest_archive() {
	tr -d ' \r\n' <releases.json | tr '{' '\n' |
		sed -n 's/.*"filename":"\(go'"$release\.[0-9]*\.$system-$processor\.$format"'\)".*"sha256":"\([0-9a-f]*\)".*/\1 \2/p' |
		sort -t . -k 3,3n | tail -n 1
}

install_go() {
	local archive sum
	download '?mode=json&include=all' releases.json
	read -r archive sum < <(newest_archive) || fail "$downloads lists no Go $release for $system-$processor."
	download "$archive" archive
	[[ $(sha256 <archive) == "$sum "* ]] || fail "The download of $archive is damaged: its SHA-256 sum is not $sum. Run the job again."
	mkdir -p unpacked
	if [ "$format" = zip ]; then unzip -qo archive -d unpacked; else tar -xzf archive -C unpacked; fi
	mv unpacked/go go
	rm -r archive releases.json unpacked
}

[ -d go ] || install_go # an earlier step of the job may have used the Action

# The job's settings for its own builds must not decide this build.
unset GOROOT GOOS GOARCH GOFLAGS GOEXPERIMENT
GOTOOLCHAIN=local GOWORK=off go/bin/go build -C "$root" -buildvcs=false -o "$PWD/" ./cmd/simrun
