# Used by `npm run generate:proto`.
version: v2
plugins:
  - local: protoc-gen-es
    out: .
    opt: [target=ts, import_extension=js]
