# Generates api: all of the API, for the console and tests.
version: v2
clean: true
inputs:
  - directory: ../proto
plugins:
  - local: protoc-gen-es
    out: api
    opt: [target=js+dts, import_extension=js]
