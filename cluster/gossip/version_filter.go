package gossip

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// An encrypted message starts with a version byte that memberlist does not authenticate. Version 0 means that the
// plaintext is padded, and memberlist removes the padding without checking its length. A genuine message whose version
// was changed to 0 can therefore crash a node, and changing it takes no key. Rondo has only ever sent version 1.

// Constants of memberlist's wire format.
const (
	paddedEncryptionVersion = 0
	labelMessageType        = 244 // followed by the label's length in one byte, and the label
	encryptedStreamHeader   = 5   // the message type and the length, which precede the version
)

var errPaddedEncryption = errors.New("the gossip message is not encrypted with a supported version")

// A versionFilter is a transport that rejects messages with paddedEncryptionVersion. It suits only nodes that accept
// no plaintext.
type versionFilter struct {
	*memberlist.NetTransport
	packets chan *memberlist.Packet
	streams chan net.Conn

	stopDelivering, stopReceiving context.CancelFunc
}

// createMemberlist is memberlist.Create, with a versionFilter if encryption is required.
func createMemberlist(c *memberlist.Config) (*memberlist.Memberlist, error) {
	if !c.GossipVerifyIncoming {
		return memberlist.Create(c)
	}
	transport, err := openTransport(c)
	if err != nil {
		return nil, err
	}
	c.BindPort = transport.GetAutoBindPort()
	c.Transport = startVersionFilter(transport)
	list, err := memberlist.Create(c)
	if err != nil {
		return nil, errors.Join(err, c.Transport.Shutdown())
	}
	return list, nil
}

// openTransport retries for port 0, because a free TCP port can be taken for UDP.
func openTransport(c *memberlist.Config) (transport *memberlist.NetTransport, err error) {
	config := memberlist.NetTransportConfig{BindAddrs: []string{c.BindAddr}, BindPort: c.BindPort, Logger: c.Logger}
	for range 10 {
		transport, err = memberlist.NewNetTransport(&config)
		if err == nil || c.BindPort != 0 {
			break
		}
	}
	return transport, err
}

func startVersionFilter(transport *memberlist.NetTransport) *versionFilter {
	delivering, stopDelivering := context.WithCancel(context.Background())
	receiving, stopReceiving := context.WithCancel(context.Background())
	f := &versionFilter{transport, make(chan *memberlist.Packet), make(chan net.Conn), stopDelivering, stopReceiving}
	go f.forwardMessages(receiving.Done(), delivering.Done())
	return f
}

func (f *versionFilter) forwardMessages(stop, discard <-chan struct{}) {
	for {
		select {
		case packet := <-f.NetTransport.PacketCh():
			if hasPaddedVersion(packet.Buf) {
				continue
			}
			select {
			case f.packets <- packet:
			case <-discard:
			}
		case conn := <-f.NetTransport.StreamCh():
			select {
			case f.streams <- filterStream(conn):
			case <-discard:
				_ = conn.Close()
			}
		case <-stop:
			return
		}
	}
}

// hasPaddedVersion leaves other faults to memberlist, which logs them.
func hasPaddedVersion(packet []byte) bool {
	message, _, err := memberlist.RemoveLabelHeaderFromPacket(packet)
	return err == nil && len(message) > 0 && message[0] == paddedEncryptionVersion
}

// PacketCh implements memberlist.Transport.
func (f *versionFilter) PacketCh() <-chan *memberlist.Packet { return f.packets }

// StreamCh implements memberlist.Transport.
func (f *versionFilter) StreamCh() <-chan net.Conn { return f.streams }

// DialAddressTimeout implements memberlist.NodeAwareTransport. Responses need the filter too.
func (f *versionFilter) DialAddressTimeout(address memberlist.Address, timeout time.Duration) (net.Conn, error) {
	conn, err := f.NetTransport.DialAddressTimeout(address, timeout)
	if err != nil {
		return nil, err
	}
	return filterStream(conn), nil
}

// Shutdown implements memberlist.Transport. The listeners end only once their last message has been received.
func (f *versionFilter) Shutdown() error {
	f.stopDelivering()
	defer f.stopReceiving()
	return f.NetTransport.Shutdown()
}

// A filteredStream checks the version at the first Read. A stream carries one message in each direction.
type filteredStream struct {
	net.Conn
	reader       *bufio.Reader
	checkVersion func() error
}

func filterStream(conn net.Conn) net.Conn {
	reader := bufio.NewReader(conn)
	return filteredStream{conn, reader, sync.OnceValue(func() error { return checkStreamVersion(reader) })}
}

func (s filteredStream) Read(p []byte) (int, error) {
	if err := s.checkVersion(); err != nil {
		return 0, err
	}
	return s.reader.Read(p)
}

func checkStreamVersion(reader *bufio.Reader) error {
	start, err := reader.Peek(2)
	if err != nil {
		return err
	}
	offset := encryptedStreamHeader
	if start[0] == labelMessageType {
		offset += 2 + int(start[1])
	}
	header, err := reader.Peek(offset + 1)
	if err == nil && header[offset] == paddedEncryptionVersion {
		return errPaddedEncryption
	}
	return err
}
