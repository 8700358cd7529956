package gossip

import (
	"crypto/aes"
	"crypto/cipher"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
)

// TestWrongEncryptionVersionIsRejected gives a member authentic messages whose version byte is wrong, as a packet,
// a request and a response. Without the filter, each ends the process with a panic.
func TestWrongEncryptionVersionIsRejected(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys := Keys{Secret: make([]byte, 16)}
	block, err := aes.NewCipher(keys.Secret)
	must(err)
	gcm, err := cipher.NewGCMWithRandomNonce(block)
	must(err)
	plaintext := slices.Repeat([]byte{0xff}, 20) // as padding, its last byte exceeds its length
	header := []byte{10, 0, 0, 0, byte(1 + len(plaintext) + gcm.Overhead())}

	for label, prefix := range map[string][]byte{"": nil, "x": {labelMessageType, 1, 'x'}} {
		member := startMember(t, "n1", Options{Keys: keys, Label: label})
		packet := gcm.Seal([]byte{paddedEncryptionVersion}, nil, plaintext, []byte(label))
		stream := slices.Concat(header, gcm.Seal([]byte{paddedEncryptionVersion}, nil, plaintext, slices.Concat(header, []byte(label))))
		for network, message := range map[string][]byte{"udp": packet, "tcp": stream} {
			conn, err := net.Dial(network, member.Addr())
			must(err)
			_, err = conn.Write(slices.Concat(prefix, message))
			must(err)
			must(conn.Close())
		}

		peer, err := net.Listen("tcp", "127.0.0.1:0")
		must(err)
		go func() {
			if conn, err := peer.Accept(); err == nil {
				_, _ = conn.Write(stream)
				_, _ = io.Copy(io.Discard, conn)
				_ = conn.Close()
			}
		}()
		if _, err := member.list.Join([]string{peer.Addr().String()}); err == nil || !strings.Contains(err.Error(), "supported version") {
			t.Errorf("joining returned %v, want the filter's error", err)
		}
		must(peer.Close())

		second := startMember(t, "n2", Options{Keys: keys, Label: label, Join: []string{member.Addr()}})
		member.wait(t, "a genuine member joins", func() bool { return len(member.Peers()) == 1 })
		address, err := net.ResolveUDPAddr("udp", member.Addr())
		must(err)
		second.wait(t, "the first member is known", func() bool { return len(second.Peers()) == 1 })
		for range 20 { // a ping has a short timeout
			if _, err = second.list.Ping("n1", address); err == nil {
				break
			}
		}
		must(err)
	}
}
