#!/bin/sh
# Makes the base image of the Dockerfile from Debian's packages and from the Node.js of this clone, for machines that reach no registry of images.
# The argument is docker, podman or buildah.
set -eu
cd "$(dirname "$0")/../.."
name=$(sed -n 's/^FROM \(.*\) AS build$/\1/p' Dockerfile)
# `npm root --global` would look beside the Node.js of this clone, which has no npm.
npm=$(dirname "$(readlink -f "$(command -v npm)")")/..
folder=$(mktemp -d)
chmod 755 "$folder"
trap 'rm -rf "$folder"' EXIT

debootstrap --variant=minbase trixie "$folder"
chroot "$folder" groupadd --gid 1000 node
chroot "$folder" useradd --uid 1000 --gid node --create-home node
cp -L node_modules/.bin/node "$folder/usr/local/bin"
cp -RL "$npm" "$folder/usr/local/lib/npm"
ln -s ../lib/npm/bin/npm-cli.js "$folder/usr/local/bin/npm"
# npm needs the certificates that this machine trusts.
cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$folder/usr/local/share/authorities.crt"
chroot "$folder" apt-get distclean
trust=NODE_EXTRA_CA_CERTS=/usr/local/share/authorities.crt
if [ "$1" = buildah ]; then
  container=$(buildah from scratch)
  buildah copy --quiet "$container" "$folder" /
  buildah config --env "$trust" --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "$container"
  buildah commit --quiet --rm "$container" "docker.io/library/$name"
else
  tar -C "$folder" -c . | "$1" import --change "ENV $trust" - "docker.io/library/$name"
fi
