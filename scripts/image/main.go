package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	f := flag.NewFlagSet("image", flag.ContinueOnError)
	arch := f.String("arch", "amd64", "architecture: amd64 or arm64")
	tag := f.String("tag", "", "name and tag, such as rondo:latest")
	if err := f.Parse(args); err != nil {
		return err
	}
	if f.NArg() != 3 || *tag == "" {
		return errors.New("usage: image --tag NAME:TAG DOCKERFILE FOLDER FILE.tar")
	}
	text, err := os.ReadFile(f.Arg(0))
	if err != nil {
		return err
	}
	described, err := parseDockerfile(string(text), *arch)
	if err != nil {
		return fmt.Errorf("%s: %w", f.Arg(0), err)
	}
	return writeImage(described, *arch, *tag, f.Arg(1), f.Arg(2))
}
