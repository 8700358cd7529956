package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// A dockerfile is a parsed Dockerfile.
type dockerfile struct {
	layer  string // the ADDed archive, relative to FOLDER
	config containerConfig
}

// containerConfig is the container configuration, with the field names of the image format.
type containerConfig struct {
	User         string              `json:",omitempty"`
	ExposedPorts map[string]struct{} `json:",omitempty"`
	Env          []string            `json:",omitempty"`
	Entrypoint   []string            `json:",omitempty"`
	Cmd          []string            `json:",omitempty"`
	Volumes      map[string]struct{} `json:",omitempty"`
	StopSignal   string              `json:",omitempty"`
	Healthcheck  *healthCheck        `json:",omitempty"`
}

type healthCheck struct {
	Test                           []string
	Interval, Timeout, StartPeriod time.Duration
}

// parseDockerfile reads a Dockerfile for one architecture.
func parseDockerfile(text, arch string) (*dockerfile, error) {
	d := &dockerfile{config: containerConfig{ExposedPorts: map[string]struct{}{}, Volumes: map[string]struct{}{}}}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		instruction, rest, _ := strings.Cut(line, " ")
		if err := d.applyInstruction(instruction, strings.ReplaceAll(rest, "$TARGETARCH", arch)); err != nil {
			return nil, fmt.Errorf("%q: %w", line, err)
		}
	}
	if d.layer == "" {
		return nil, fmt.Errorf("no ADD instruction")
	}
	return d, nil
}

func (d *dockerfile) applyInstruction(instruction, rest string) error {
	c := &d.config
	switch instruction {
	case "FROM", "ARG":
		if rest != "scratch" && rest != "TARGETARCH" {
			return fmt.Errorf("only FROM scratch and ARG TARGETARCH are supported")
		}
	case "ADD":
		source, root, _ := strings.Cut(rest, " ")
		if d.layer != "" || root != "/" || !strings.HasSuffix(source, ".tar.gz") {
			return fmt.Errorf("only one ADD FILE.tar.gz / is supported")
		}
		d.layer = source
	case "ENV":
		c.Env = append(c.Env, rest)
	case "EXPOSE":
		for port := range strings.FieldsSeq(rest) {
			c.ExposedPorts[port] = struct{}{}
		}
	case "VOLUME":
		c.Volumes[rest] = struct{}{}
	case "USER":
		c.User = rest
	case "STOPSIGNAL":
		c.StopSignal = rest
	case "ENTRYPOINT":
		return json.Unmarshal([]byte(rest), &c.Entrypoint)
	case "CMD":
		return json.Unmarshal([]byte(rest), &c.Cmd)
	case "HEALTHCHECK":
		return d.parseHealthCheck(rest)
	default:
		return fmt.Errorf("unsupported instruction")
	}
	return nil
}

func (d *dockerfile) parseHealthCheck(rest string) error {
	flags, command, found := strings.Cut(rest, " CMD ")
	if !found {
		return fmt.Errorf("missing CMD")
	}
	h := &healthCheck{}
	for flag := range strings.FieldsSeq(flags) {
		name, value, _ := strings.Cut(flag, "=")
		field := map[string]*time.Duration{"--interval": &h.Interval, "--timeout": &h.Timeout, "--start-period": &h.StartPeriod}[name]
		if field == nil {
			return fmt.Errorf("unsupported option %s", name)
		}
		var err error
		if *field, err = time.ParseDuration(value); err != nil {
			return err
		}
	}
	if err := json.Unmarshal([]byte(command), &h.Test); err != nil {
		return err
	}
	h.Test = append([]string{"CMD"}, h.Test...)
	d.config.Healthcheck = h
	return nil
}
