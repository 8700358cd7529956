package main

import (
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// manCommand generates man pages for all commands. It is used for packaging.
func manCommand() *cobra.Command {
	return &cobra.Command{
		Use: "man FOLDER", Short: "Generate man pages in a directory", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			const readable = 0o755
			if err := os.MkdirAll(args[0], readable); err != nil {
				return cli.UsageErrorf("%v", err)
			}
			// A fixed date keeps the build reproducible.
			date := time.Unix(0, 0).UTC()
			header := &doc.GenManHeader{Title: "RONDO", Section: "1", Source: "Rondo " + version(), Date: &date}
			root := cmd.Root()
			root.DisableAutoGenTag = true
			if err := doc.GenManTree(root, header, args[0]); err != nil {
				return fmt.Errorf("write the man pages: %w", err)
			}
			return nil
		},
	}
}
