# Used by scripts/lint. Checks that scripts/tidy and go vet already make are not repeated.
version: "2"
linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - forbidigo
    - misspell
    - nolintlint
    - revive
    - unconvert
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        - github.com/rondohq/rondo/cluster/sleep.For # it returns only the error of its context
    forbidigo:
      forbid:
        - pattern: ^panic$
          msg: code that handles input returns an error; a node that must stop reports it on Fatal
        - pattern: ^(os\.Exit|log\.Fatal.*)$
          msg: it skips deferred clean-up; return an error, which main turns into an exit code
        - pattern: ^time\.Sleep$
          msg: wait for an index, an event or a channel, with a deadline
    lll: # scripts/lint enables it for new and changed lines
      line-length: 140
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck, disableChecksOnConstants]
    misspell:
      ignore-rules: [adress, aplied, levle, nmae, formulars, konversation] # deliberate typos in tests, and German words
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
    rules:
      - linters: [forbidigo]
        text: use of `panic`
        path: _test\.go$
      - linters: [forbidigo] # Apply panics on a broken invariant
        text: use of `panic`
        path-except: ^(cluster|cmd|httpapi|fsm/(input|query|simulate))/
      - linters: [forbidigo]
        text: use of `os.Exit`
        path: ^(cmd/rondo|scripts/.*)/main\.go$
      - linters: [forbidigo] # TestMain
        text: use of `os.Exit`
        path: _test\.go$
        source: os\.Exit\((m\.Run\(\)|code)\)
      - linters: [revive] # comments need not start with the name
        text: should be of the form|should have its own declaration
      - linters: [revive] # a comment at the end of the line counts
        source: " // "
formatters:
  enable: [gofmt]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
