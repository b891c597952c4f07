#!/bin/sh
# Builds ./pysyncobj, a zip application for Python 3.11 or later. Usage: sh build.sh [VERSION]
set -eu
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT

python3 -m pip install --quiet --no-compile --target "$build" "pysyncobj==${1:-0.3.17}"
cp "$(dirname "$0")"/*.py "$build"
python3 -m zipapp "$build" --python "/usr/bin/env python3" --output pysyncobj
