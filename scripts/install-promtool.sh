#!/usr/bin/env bash
# Puts promtool from the system's package into /usr/local/bin. Run it as root.
# Debian 12 has it in the package prometheus, whose installation would start a server, so this only unpacks.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chown _apt "$folder"
cd "$folder"
apt-get update -qq
apt-get download -qq promtool 2>/dev/null || apt-get download -qq prometheus
dpkg-deb --extract ./*.deb unpacked
install unpacked/usr/bin/promtool /usr/local/bin/promtool
