#!/usr/bin/env bash
# Records what a release promises to programs in tests/Releases/RELEASE_NAME/api; see api.md.
set -euo pipefail
shopt -s nullglob

[ $# -eq 2 ] || { echo "usage: record-api.sh CHECKOUT RELEASE_NAME (build the checkout in Release first)" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
checkout=$(cd "$1" && pwd)
target=$here/$2/api
if [ -d "$target" ]; then
  echo "The API of $2 is already recorded. To record it again, delete $target."
  exit 0
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
api=$work/api
mkdir "$api"

# Reference assemblies. The packages Daybook and Daybook.Templates contain no assembly.
for project in "$checkout"/src/Daybook.*/; do
  name=$(basename "$project")
  [ "$name" = Daybook.Templates ] && continue
  built=("$project"obj/Release/*/ref/"$name.dl"[l] "$project"bin/Release/*/"$name.dl"[l])
  [ ${#built[@]} -gt 0 ] || { echo "$name is not built. Run: dotnet build $checkout/Framework.sln -c Release" >&2; exit 1; }
  cp "${built[0]}" "$api"
done
[ -f "$api/Daybook.Abstractions.dll" ] || { echo "$checkout is not a checkout of Daybook." >&2; exit 1; }

# A plugin compiled against the release, with a range that ends before the next minor version.
if [ -f "$api/Daybook.Plugins.dll" ]; then
  mkdir -p "$work/plugin" "$api/plugins/stock"
  cp "$here/StockPlugin.cs" "$work/plugin"
  cat > "$work/plugin/Stock.csproj" <<EOF
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <DebugType>none</DebugType>
  </PropertyGroup>
  <ItemGroup>
    <Reference Include="$api/Daybook.Abstractions.dll" />
    <FrameworkReference Include="Microsoft.AspNetCore.App" /> <!-- for IServiceCollection -->
  </ItemGroup>
</Project>
EOF
  dotnet build "$work/plugin" -c Release -v:q -o "$work/built"
  cp "$work/built/Stock.dll" "$api/plugins/stock"
  read -r major minor < <(sed -n 's/.*<Version>\([0-9]*\)\.\([0-9]*\).*/\1 \2/p' "$checkout/Directory.Build.props")
  cat > "$api/plugins/stock/plugin.json" <<EOF
{ "name": "stock", "version": "1.0.0", "daybook": "[$major.$minor,$major.$((minor + 1)))", "assembly": "Stock.dll", "entryType": "Stock.StockPlugin" }
EOF
fi

# Command lines and HTTP routes: the checkout's own tests list them.
if [ -d "$checkout/tests/Daybook.Compatibility.Tests" ]; then
  for tests in Daybook.Compatibility.Tests Bank.Tests; do
    DAYBOOK_RECORD_API=$api dotnet test "$checkout/tests/$tests" -c Release --no-build -v:q --results-directory "$work/results" \
      --filter "FullyQualifiedName~ReleasedInterfaceTests"
  done
  for list in daybook.commands.txt bank.commands.txt; do
    [ -s "$api/$list" ] || { echo "The tests did not write $list. Run: dotnet build $checkout/Framework.sln -c Release" >&2; exit 1; }
  done
else
  echo "This checkout cannot list its commands and routes. Write them to $target by hand; see api.md." >&2
fi

mkdir -p "$here/$2"
mv "$api" "$target"
echo "Recorded $target."
