name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions: {}

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - name: Check that the tag matches the version
        env:
          DOTNET_NOLOGO: true
        run: |
          version=$(dotnet msbuild src/Daybook/Daybook.csproj -getProperty:PackageVersion)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Directory.Build.props has version $version. Correct one of them."
            exit 1
          fi
      - run: dotnet pack Framework.sln -p:ContinuousIntegrationBuild=true "-p:RepositoryUrl=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/packages
          if-no-files-found: error

  test:
    needs: pack
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml

  # Only this job gets the key, and it does not check out the repository.
  publish:
    needs: [pack, test]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: nuget
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet nuget push '*.nupkg' --source https://api.nuget.org/v3/index.json --api-key "$NUGET_API_KEY" --skip-duplicate
        env:
          NUGET_API_KEY: ${{ secrets.NUGET_API_KEY }}
