# Archives for a tagged release: goreleaser release --clean. make dist builds the same layout
# for this machine without GoReleaser. The commands take their version from the tag.
version: 2
project_name: windtunnel

before:
  hooks:
    - rm -rf bin/archive
    - go run ./deploy/internal/stage bin/archive {{ .FullCommit }}

builds:
  - id: simrun
    main: ./cmd/simrun
    binary: simrun
    env: &env [CGO_ENABLED=0]
    flags: &flags [-trimpath]
    ldflags: &ldflags ["-s -w -X {{ .ModulePath }}/internal/system/build.stamp={{ .Tag }}"]
    goos: &all-systems [linux, darwin, windows]
    goarch: &architectures [amd64, arm64]
  - id: brokerd
    main: ./cmd/brokerd
    binary: brokerd
    env: *env
    flags: *flags
    ldflags: *ldflags
    goos: [linux, darwin] # a node needs a Unix file system
    goarch: *architectures
  - id: brokerctl
    main: ./cmd/brokerctl
    binary: brokerctl
    env: *env
    flags: *flags
    ldflags: *ldflags
    goos: *all-systems
    goarch: *architectures
  - id: bench
    main: ./cmd/bench
    binary: bench
    env: *env
    flags: *flags
    ldflags: *ldflags
    goos: *all-systems
    goarch: *architectures

archives:
  - name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    allow_different_binary_count: true
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - { src: bin/archive, dst: . }

checksum:
  name_template: checksums.txt

changelog:
  disable: true
