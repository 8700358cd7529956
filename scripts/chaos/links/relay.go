package links

import (
	"errors"
	"io"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// A Host is a machine in a region. Each Read or Write of Device transfers one whole IPv4 packet,
// and Close must unblock a pending Read.
type Host struct {
	Address netip.Addr
	Region  int
	Device  io.ReadWriteCloser
}

// A Relay forwards packets between hosts until it is closed. It is safe for concurrent use.
type Relay struct {
	hosts  map[netip.Addr]Host
	queues [][]chan packet // [from][to], by region
	closed chan struct{}
	work   sync.WaitGroup
	mu     sync.Mutex
	timing *linkModel
	stalls flowStalls
}

// A packet is an IP packet in flight.
type packet struct {
	at   time.Time // arrival time
	to   io.Writer
	data []byte
}

// maxPacketsInFlight is the maximum number of packets in flight from one region to another: 6 MB.
const maxPacketsInFlight = 4096

// StartRelay starts forwarding packets between hosts, without delay within a region. The relay takes
// ownership of their devices.
func StartRelay(o Options, hosts ...Host) *Relay {
	regions := len(o.RoundTripTimes)
	r := &Relay{hosts: map[netip.Addr]Host{}, queues: make([][]chan packet, regions), closed: make(chan struct{}), timing: newLinkModel(o)}
	for from := range regions {
		r.queues[from] = make([]chan packet, regions)
		for to := range regions {
			r.queues[from][to] = make(chan packet, maxPacketsInFlight)
			r.work.Go(func() { r.deliver(r.queues[from][to]) })
		}
	}
	for _, host := range hosts {
		r.hosts[host.Address] = host
	}
	for _, host := range hosts {
		r.work.Go(func() { r.forwardFrom(host) })
	}
	return r
}

// DegradeLink degrades the link of a region until heal is called. Faults on the same link add up.
func (r *Relay) DegradeLink(region int, s LinkFault) (heal func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timing.faults[region] = append(r.timing.faults[region], &s)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.timing.faults[region] = slices.DeleteFunc(r.timing.faults[region], func(other *LinkFault) bool { return other == &s })
	}
}

// ScaleRoundTripTimes sets all round-trip times to factor times their initial value.
func (r *Relay) ScaleRoundTripTimes(factor float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timing.rttFactor = factor
}

// Close stops the relay and closes the devices. Packets in flight are dropped.
func (r *Relay) Close() error {
	close(r.closed)
	var errs []error
	for _, host := range r.hosts {
		errs = append(errs, host.Device.Close())
	}
	r.work.Wait()
	return errors.Join(errs...)
}

// maxPacketBytes is the maximum size of an IPv4 packet.
const maxPacketBytes = 1 << 16

// forwardFrom forwards the packets that a host sends, until its device is closed.
func (r *Relay) forwardFrom(from Host) {
	buffer := make([]byte, maxPacketBytes)
	for {
		n, err := from.Device.Read(buffer)
		if err != nil {
			return
		}
		if to, ok := destination(buffer[:n]); ok {
			r.send(from, to, buffer[:n])
		}
	}
}

// destination returns the destination address of an IPv4 packet.
func destination(data []byte) (netip.Addr, bool) {
	const header, at, version = 20, 16, 4
	if len(data) < header || data[0]>>4 != version {
		return netip.Addr{}, false // such as IPv6 neighbour discovery
	}
	return netip.AddrFromSlice(data[at:header])
}

// send queues a packet for delivery, or drops it.
func (r *Relay) send(from Host, address netip.Addr, data []byte) {
	to, known := r.hosts[address]
	if !known {
		return
	}
	if from.Region == to.Region {
		r.stalls.deliverOrHold(packet{to: to.Device, data: slices.Clone(data)})
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock() // so that packets are queued in the order of their arrival
	at, arrives := r.timing.arrivalTime(time.Now(), from.Region, to.Region, len(data))
	if !arrives {
		return
	}
	select {
	case r.queues[from.Region][to.Region] <- packet{at, to.Device, slices.Clone(data)}:
	default: // the queue is full: drop the packet
	}
}

// deliver writes each packet of line to its host at its arrival time.
func (r *Relay) deliver(line <-chan packet) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-r.closed:
			return
		case p := <-line:
			timer.Reset(time.Until(p.at))
			select {
			case <-r.closed:
				return
			case <-timer.C:
			}
			r.stalls.deliverOrHold(p)
		}
	}
}
