# Used by scripts/lint. Checks that scripts/tidy and go vet already make are not repeated.
version: "2"
run:
  build-tags: [openapi, record] # include the OpenAPI generator and the recorder of releases
linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - misspell
    - nolintlint
    - unconvert
    - wastedassign
  settings:
    misspell:
      ignore-rules: [adress, aplied, levle, nmae] # deliberate typos in tests
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      checks:
        - all
        - -ST1000 # the package comment is in one file, doc.go
        - -ST1003 # initialisms in names
        - -ST1016 # receiver names
        - -ST1020 # comments need not start with the name
        - -ST1021
        - -ST1022
        - -QF1001 # "not both" is often clearer than its De Morgan form
        - -QF1008 # naming the embedded type shows where a field comes from
  exclusions:
    generated: lax
    presets:
      - std-error-handling # Close, Flush, Fprint to a terminal
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
