version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: monthly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The types match the oldest supported Node.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      # These versions, or their dependencies, need Node 22. Remove the entries together with the support for Node 20.
      - dependency-name: "@kubernetes/client-node"
        versions: [">=2"]
      - dependency-name: "@vitest/coverage-v8"
        versions: [">=5"]
      - dependency-name: commander
        versions: [">=15"]
      - dependency-name: dns2
        versions: [">=3.1"]
      - dependency-name: light-my-request
        versions: [">=7"]
      - dependency-name: vitest
        versions: [">=5"]
      # 3.51.2 needs Node 22, and the packages of 3.51.0 and 3.51.1 lack their module for Node.
      - dependency-name: "@sqlite.org/sqlite-wasm"

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
