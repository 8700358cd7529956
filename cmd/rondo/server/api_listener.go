package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
)

// listenForAPI opens http.listen and public.listen as one listener, so that they share the connection limit.
func listenForAPI(c Config, socket *publicSocket) (net.Listener, error) {
	public, err := socket.listen(cmp.Or(c.Public.Listen, c.HTTP.Listen))
	switch {
	case err != nil && c.Public.Listen == "":
		return nil, fmt.Errorf("listen for the API: %w", err)
	case err != nil:
		return nil, fmt.Errorf("listen on public.listen: %w", err)
	case c.Public.Listen == "":
		return public, nil
	}
	api, err := net.Listen("tcp", c.HTTP.Listen)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for the API: %w", err), public.Close())
	}
	open, cancel := context.WithCancel(context.Background())
	pair := &listenerPair{Listener: api, second: public, accepted: make(chan acceptResult), closed: open.Done(), cancel: cancel}
	go pair.acceptFrom(api)
	go pair.acceptFrom(public)
	return pair, nil
}

// A listenerPair accepts the connections of two listeners.
type listenerPair struct {
	net.Listener
	second   net.Listener
	accepted chan acceptResult
	closed   <-chan struct{}
	cancel   func()
}

type acceptResult struct {
	conn net.Conn
	err  error
}

func (p *listenerPair) acceptFrom(l net.Listener) {
	for {
		conn, err := l.Accept()
		select {
		case p.accepted <- acceptResult{conn, err}:
		case <-p.closed:
			if err == nil {
				_ = conn.Close() // it was never used
			}
			return
		}
	}
}

// Accept implements net.Listener.
func (p *listenerPair) Accept() (net.Conn, error) {
	select {
	case result := <-p.accepted:
		return result.conn, result.err
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (p *listenerPair) Close() error {
	p.cancel()
	return errors.Join(p.Listener.Close(), p.second.Close())
}
