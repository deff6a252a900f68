#!/bin/bash
# Records a release: sample books written by its own binaries, and its API. See README.md in this folder.
set -euo pipefail
if [ $# -lt 2 ] || [ $# -gt 3 ]; then
  echo "Usage: $0 COMMIT NAME [CHECKOUT]" >&2
  echo "CHECKOUT is a checkout of COMMIT that is already built with -c Release; without it, one is made and built." >&2
  exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
commit=$(git -C "$here" rev-parse --verify "$1^{commit}")
name=$2
command -v pg_virtualenv > /dev/null || { echo "pg_virtualenv was not found. Install the Debian package postgresql." >&2; exit 2; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

if [ $# -eq 3 ]; then
  checkout=$(cd "$3" && pwd)
  found=$(git -C "$checkout" rev-parse HEAD)
  [ "$found" = "$commit" ] || { echo "$checkout is at $found, not at $1." >&2; exit 2; }
else
  checkout=$work/checkout
  git clone --quiet --no-checkout "$(git -C "$here" rev-parse --show-toplevel)" "$checkout"
  git -C "$checkout" checkout --quiet --detach "$commit"
  dotnet build "$checkout/Framework.sln" -c Release -v:q
fi
bank=$checkout/samples/Bank/bin/Release/net10.0/Bank.dll
[ -f "$bank" ] || { echo "$bank does not exist. Run 'dotnet build -c Release' in $checkout." >&2; exit 2; }

dotnet build "$here/../Daybook.Releases.Writer" -c Release -v:q --artifacts-path "$work/artifacts" -p:OutDir="$work/writer/" \
  -p:RunAnalyzers=false -p:ReleaseCheckout="$checkout" -p:ReleaseName="$name"
pg_virtualenv -t dotnet "$work/writer/Daybook.Releases.Writer.dll" release "$here/$name/books" "$bank"
"$here/record-api.sh" "$checkout" "$name"
