# Builds and tests all packages for a tag, and keeps them as artifacts. It publishes nothing.
name: Release

on:
  push:
    # v1.2.3 is taken: scripts/release.mjs gives that tag to a commit with the built files.
    tags: ["release-*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  packages:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/languages
      - name: Check that the tag matches package.json
        run: test "$GITHUB_REF_NAME" = "release-$(node --print 'require("./package.json").version')"
      # also builds dist/
      - run: npm ci
      - name: Build the packages
        run: node scripts/release.mjs --maven --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Test the npm package in an empty project
        run: |
          cd "$(mktemp -d)"
          echo '{}' > package.json
          npm install "$GITHUB_WORKSPACE"/packages/mockube-*.tgz
          test "release-$(npx --no -- mockube --version)" = "$GITHUB_REF_NAME"
          npx --no -- mockube exec --from "$GITHUB_WORKSPACE/examples/statefulset/web.yaml" -- npx --no -- mockube check
      - name: Test the wheel in an empty project
        run: |
          cd "$(mktemp -d)"
          cp "$GITHUB_WORKSPACE"/languages/python/example/{pytest.ini,test_shop.py,shop.yaml} .
          python3 -m venv venv
          venv/bin/pip install --quiet "$GITHUB_WORKSPACE"/packages/pytest_mockube-*.whl \
            --requirement "$GITHUB_WORKSPACE/languages/python/example/requirements.txt"
          venv/bin/pytest -q
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: packages
          if-no-files-found: error

  standalone:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, os: ubuntu-24.04 }
          - { platform: linux-arm64, os: ubuntu-24.04-arm }
          - { platform: darwin-x64, os: macos-15-intel }
          - { platform: darwin-arm64, os: macos-15 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # The packages contain this Node.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/languages
      - uses: azure/setup-kubectl@v4
        with:
          # The action's own choice can be 1.31, which is too old for the default Kubernetes version.
          version: v1.36.3
      - run: npm ci
      # One machine could build them all, but only this one can test them. --node gives the same packages anywhere.
      - name: Build the archive and the wheel
        run: node scripts/release.mjs --platform ${{ matrix.platform }} --node "$(node --print 'path.join(process.execPath, "../..")')"
      - name: Test the archive and the wheel without Node
        run: node .ci/standalone.mjs packages/standalone
      - name: Write the checksums
        working-directory: packages/standalone
        run: shasum -a 256 -- *.tar.gz *.whl > SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: standalone-${{ matrix.platform }}
          path: packages/standalone
          if-no-files-found: error
