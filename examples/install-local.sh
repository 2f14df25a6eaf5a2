#!/bin/sh
# Usage: install-local.sh EXAMPLE FOLDER
# The embedded provider runs a local program in place of an image, and shows a pod only /usr and
# that program's folder. This copies an example and its libraries to FOLDER, and prints the value
# for --image.
set -eu
[ $# = 2 ] && [ -f "$1/app.yaml" ] || { echo 'usage: install-local.sh EXAMPLE FOLDER' >&2; exit 64; }
example=$(cd "$1" && pwd)
mkdir -p "$2/lib"
cd "$2"
for file in "$example"/*; do [ -d "$file" ] || cp "$file" .; done

if [ -f requirements.txt ]; then
  /usr/bin/python3 -m pip install --quiet --upgrade --target lib -r requirements.txt >&2
  name=python start='PYTHONPATH=lib exec /usr/bin/python3'
elif [ -f package.json ]; then
  npm install --prefix . --ignore-scripts --no-audit --no-fund >&2
  cp "$(node -p process.execPath)" lib/node
  name=node start='exec lib/node'
else
  /usr/bin/ruby -e 'require "sidekiq"' || { echo 'on Debian: apt-get install ruby-sidekiq' >&2; exit 1; }
  name=ruby start='exec /usr/bin/ruby'
fi

folder=$(pwd | sed "s/'/'\\\\''/g")
printf '#!/bin/sh\ncd %s && %s "$@"\n' "'$folder'" "$start" > $name
chmod +x $name
image=$(grep -o 'example-[a-z-]*' app.yaml | head -n 1)
echo "$image=$PWD/$name"
