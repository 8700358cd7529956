package backup

import (
	"context"
	"hash"
	"io"
)

// A hashingCounter hashes and counts what is written to it.
type hashingCounter struct {
	sum        hash.Hash
	bytes      int64
	step       Phase
	onProgress func(Phase, int64)
}

// Write implements io.Writer.
func (c *hashingCounter) Write(p []byte) (int, error) {
	c.bytes += int64(len(p))
	if c.onProgress != nil {
		c.onProgress(c.step, c.bytes)
	}
	return c.sum.Write(p)
}

// An contextReader reader ends when its context does.
type contextReader struct {
	ctx context.Context
	io.Reader
}

// Read implements io.Reader.
func (i *contextReader) Read(p []byte) (int, error) {
	if i.ctx.Err() != nil {
		return 0, context.Cause(i.ctx)
	}
	return i.Reader.Read(p)
}

// A contextWriter writer ends when its context does.
type contextWriter struct {
	ctx context.Context
	io.Writer
}

// Write implements io.Writer.
func (c *contextWriter) Write(p []byte) (int, error) {
	if c.ctx.Err() != nil {
		return 0, context.Cause(c.ctx)
	}
	return c.Writer.Write(p)
}
