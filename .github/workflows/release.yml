# Builds and tests the npm package and the wheel for a tag, and keeps them as an artifact. It publishes nothing.
name: Release

on:
  push:
    # v1.2.3 is taken: scripts/release.mjs gives that tag to a commit with the built files.
    tags: ["release-*"]

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Check that the tag matches package.json
        run: test "$GITHUB_REF_NAME" = "release-$(node --print 'require("./package.json").version')"
      # also builds dist/
      - run: npm ci
      - run: npm run typecheck
      - run: npm run lint:package
      - run: npm test
      - run: npm run test:system
      - name: Build the packages
        run: node scripts/release.mjs --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Test the npm package in an empty project
        run: |
          cd "$(mktemp -d)"
          echo '{}' > package.json
          npm install "$GITHUB_WORKSPACE"/packages/mockube-*.tgz
          test "release-$(npx --no -- mockube --version)" = "$GITHUB_REF_NAME"
          npx --no -- mockube exec --from "$GITHUB_WORKSPACE/examples/statefulset/corrected.yaml" -- npx --no -- mockube check
      - name: Test the wheel in an empty project
        run: |
          cd "$(mktemp -d)"
          cp "$GITHUB_WORKSPACE"/languages/python/example/{pytest.ini,test_shop.py,shop.yaml} .
          python3 -m venv venv
          venv/bin/pip install --quiet "$GITHUB_WORKSPACE"/packages/pytest_mockube-*.whl \
            --requirement "$GITHUB_WORKSPACE/languages/python/example/requirements.txt"
          venv/bin/pytest -q
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: packages
          if-no-files-found: error
