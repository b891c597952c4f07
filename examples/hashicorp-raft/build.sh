#!/bin/sh
# Builds ./hashicorp-raft in the current directory. Needs Go 1.26, which an older Go downloads.
# Usage: sh build.sh [VERSION | FOLDER]
# VERSION is a published version of the library, such as 1.3.10. FOLDER is a local copy, to try a fix.
set -eu

executable="$PWD/hashicorp-raft"
library=github.com/hashicorp/raft
choice="${1:-}"
if [ -d "$choice" ]; then choice=$(cd "$choice" && pwd); fi
if [ -d "$executable" ]; then
  echo "$executable is a folder; run this script from another directory" >&2
  exit 1
fi

# Build in a copy, because another version changes go.mod and go.sum.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cd "$(dirname "$0")"
cp -R ./*.go go.mod go.sum bubble "$copy"
cd "$copy"

# An older Go downloads the version of go.mod into its module cache, where Go refuses an overlay. A link gives it a path outside.
root=$(go env GOROOT)
case "$root" in "$(go env GOMODCACHE)"/*)
  ln -s "$root" _go
  export GOROOT="$copy/_go" GOTOOLCHAIN=local PATH="$copy/_go/bin:$PATH"
  ;;
esac

case "$choice" in
  "") ;;
  /*) go mod edit -replace "$library=$choice" ;;
  *) go get "$library@v${choice#v}" ;;
esac
# Versions before 1.7.0 have no pre-vote.
grep -q PreVoteDisabled "$(go list -mod=mod -f '{{.Dir}}' "$library")/config.go" || rm prevote.go

go run -trimpath ./bubble/overlay "$copy/_overlay"
go build -trimpath -mod=mod -buildvcs=false -overlay _overlay/overlay.json -o "$executable"
