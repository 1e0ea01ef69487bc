#!/usr/bin/env bash
# Builds this machine's archive into DIR (default: dist), with the layout of .goreleaser.yaml,
# and prints its path. The wheel and the jar go beside the archive.
set -euo pipefail
cd "$(dirname "$0")/.."
go=${GO:-go}
out=${1:-dist}
version=$(git describe --tags --always --dirty 2>/dev/null || echo devel)
name=windtunnel_${version#v}_$("$go" env GOOS)_$("$go" env GOARCH)
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p "$out"
GOOS='' GOARCH='' "$go" run ./deploy/internal/stage "$stage/$name" "$(git rev-parse HEAD 2>/dev/null || echo main)"
stamp="$("$go" list -m)/internal/system/build.stamp=$version"
CGO_ENABLED=${CGO_ENABLED:-0} "$go" build -trimpath -ldflags "-s -w -X $stamp" -o "$stage/$name/" \
	./cmd/simrun ./cmd/brokerd ./cmd/brokerctl ./cmd/bench
tar -czf "$out/$name.tar.gz" -C "$stage" "$name"
package() {
	if [ "$("$go" env GOOS)" = windows ] || ! command -v "$2" >/dev/null; then
		echo "dist.sh: the package for $1 is left out; it needs $2, and Linux or macOS" >&2
	else
		GO=$go integrations/package.sh "$1" "$stage/$name/simrun" "$out"
	fi
}
package pytest python3
package junit mvn
echo "$out/$name.tar.gz"
