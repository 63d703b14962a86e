name: Tests on mockube
on: [push, pull_request]
jobs:
  manifests:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm install --no-save ./packages/mockube-*.tgz
      - name: Apply the manifests, and wait until they run
        run: |
          npx mockube exec -- sh -c '
            kubectl apply -f manifests &&
            kubectl wait deployment --all --for=condition=Available --timeout=60s'
  python:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-python@v7
        with: { python-version: "3.15" }
      - run: pip install ./packages/pytest_mockube-*.whl
      - run: pytest
