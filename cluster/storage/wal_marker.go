package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"

	"github.com/hashicorp/raft"
)

// ErrNoWAL means that bolt names a journal that does not exist. It is an ErrCorrupt.
var ErrNoWAL = corruptError("the journal of this log is missing, and with it the latest entries; put the file back if you can, otherwise")

// A walMarker is stored in bolt while the journal may hold entries that bolt lacks.
//
// It is a log entry after all others. Releases without a journal read the last entry first, see
// a command in a newer format, and exit with the advice to upgrade.
type walMarker struct {
	generation walGeneration
	pages      int64

	// framed is set by findWALMarker if the mark has a checksum. The journal then has filler,
	// trailers and an initial record; journals of older releases have none of these.
	framed bool
}

const (
	markerIndex = math.MaxUint64
	walFormat   = 1

	// newerFormat is a format byte that no real command will ever use.
	newerFormat = "\xff"

	// markerText is the data of a mark. A CRC-32C of the mark's extensions follows it.
	markerText = newerFormat + "the journal beside this file holds the latest entries"
)

func putWALMarker(bolt raft.LogStore, m walMarker) error {
	markerData := binary.BigEndian.AppendUint64(append([]byte{walFormat}, m.generation[:]...), uint64(m.pages))
	if err := bolt.StoreLog(&raft.Log{Index: markerIndex, Type: raft.LogCommand, Data: walMarkerData(markerData), Extensions: markerData}); err != nil {
		return fmt.Errorf("write the journal mark: %w", err)
	}
	return nil
}

func walMarkerData(markerData []byte) []byte {
	return binary.BigEndian.AppendUint32([]byte(markerText), crc32.Checksum(markerData, castagnoli))
}

func deleteWALMarker(bolt raft.LogStore) error {
	if err := bolt.DeleteRange(markerIndex, markerIndex); err != nil {
		return fmt.Errorf("delete the journal mark: %w", err)
	}
	return nil
}

func findWALMarker(bolt raft.LogStore) (m walMarker, found bool, err error) {
	var l raft.Log
	switch err := bolt.GetLog(markerIndex, &l); {
	case errors.Is(err, raft.ErrLogNotFound):
		return m, false, nil
	case err != nil:
		return m, false, fmt.Errorf("look for a journal: %w", err)
	}
	markerData := l.Extensions
	m.framed = string(l.Data) != markerText
	switch {
	case m.framed && !bytes.Equal(l.Data, walMarkerData(markerData)):
		return m, false, corruptError("the entry of raft.db that names the journal fails its checksum")
	case len(markerData) > 0 && markerData[0] > walFormat:
		return m, false, fmt.Errorf("%w: the journal has format %d, and this binary supports %d: start the version that ran last", ErrNewer, markerData[0], walFormat)
	case len(markerData) != 1+len(m.generation)+8:
		return m, false, corruptError("the entry of raft.db that names the journal is incomplete")
	}
	copy(m.generation[:], markerData[1:])
	m.pages = int64(binary.BigEndian.Uint64(markerData[1+len(m.generation):]))
	return m, true, nil
}
