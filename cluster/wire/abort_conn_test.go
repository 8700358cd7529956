package wire

import (
	"io"
	"net"
	"testing"
	"time"
)

func TestRequestThatTimedOutIsNotSentOn(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	dialed, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	peer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	conn, request := abortingConn{dialed}, make([]byte, 64<<20) // more than the sockets' buffers hold
	_ = conn.SetDeadline(time.Now().Add(200 * time.Millisecond))
	if _, err := conn.Write(request); err == nil {
		t.Fatal("the write did not time out")
	}
	_ = conn.Close()
	if received, err := io.Copy(io.Discard, peer); err == nil {
		t.Errorf("the peer got all %d buffered bytes, want a reset", received)
	}
}
