package links

import (
	"encoding/binary"
	"net/netip"
	"sync"
	"time"
)

// A Flow is one direction of one TCP connection.
type Flow struct{ From, To netip.AddrPort }

// A StallFunc returns how long a flow stalls, beginning with the segment that carries
// payload; 0 lets the segment pass. Calls never overlap.
type StallFunc func(flow Flow, payload []byte) time.Duration

// flowStalls holds back single flows while all others pass. Invariant: the packets of one
// flow are delivered in their order, and none is lost.
type flowStalls struct {
	mu     sync.Mutex
	choose StallFunc // nil: no new stalls
	held   map[Flow]*backlog
}

type backlog struct{ packets []packet }

// deliverOrHold delivers a packet now, or when its flow stops stalling.
func (s *flowStalls) deliverOrHold(p packet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	flow, payload, ok := parseTCPSegment(p.data)
	if ok && s.held[flow] == nil && s.choose != nil && len(payload) > 0 {
		if d := s.choose(flow, payload); d > 0 {
			b := &backlog{}
			s.held[flow] = b
			time.AfterFunc(d, func() {
				s.mu.Lock()
				defer s.mu.Unlock()
				if s.held[flow] == b {
					s.release(flow)
				}
			})
		}
	}
	if b := s.held[flow]; ok && b != nil {
		b.packets = append(b.packets, p)
		return
	}
	_, _ = p.to.Write(p.data) // if the host is gone, the packet is lost
}

// release delivers the backlog of a flow. The caller holds mu.
func (s *flowStalls) release(flow Flow) {
	for _, p := range s.held[flow].packets {
		_, _ = p.to.Write(p.data)
	}
	delete(s.held, flow)
}

// Stall lets choose delay single flows. Stall(nil) ends that, and delivers every packet
// that is still held.
func (r *Relay) Stall(choose StallFunc) {
	s := &r.stalls
	s.mu.Lock()
	defer s.mu.Unlock()
	for flow := range s.held {
		s.release(flow)
	}
	s.choose, s.held = choose, map[Flow]*backlog{}
}

// parseTCPSegment parses an IPv4 packet that carries TCP.
func parseTCPSegment(data []byte) (flow Flow, payload []byte, ok bool) {
	const leastHeader, tcp = 20, 6
	if len(data) < leastHeader || data[9] != tcp {
		return flow, nil, false
	}
	rest := data[min(len(data), int(data[0]&0xf)*4):]
	if len(rest) < leastHeader {
		return flow, nil, false
	}
	flow.From = netip.AddrPortFrom(netip.AddrFrom4([4]byte(data[12:])), binary.BigEndian.Uint16(rest))
	flow.To = netip.AddrPortFrom(netip.AddrFrom4([4]byte(data[16:])), binary.BigEndian.Uint16(rest[2:]))
	return flow, rest[min(len(rest), int(rest[12]>>4)*4):], true
}
