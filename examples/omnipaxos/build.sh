#!/bin/sh
# Builds ./omnipaxos with Cargo. Usage: sh build.sh [VERSION]
set -eu
example=$(dirname "$0")
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT

# Another version changes the manifest and the lock file, so the build uses a copy.
cp -R "$example/Cargo.toml" "$example/Cargo.lock" "$example/src" "$build"
if [ $# -gt 0 ]; then
  cargo add --quiet --manifest-path "$build/Cargo.toml" "omnipaxos@=$1"
fi
cargo build --quiet --release --manifest-path "$build/Cargo.toml" --target-dir "$build/target"
mv "$build/target/release/omnipaxos-adapter" omnipaxos
