package server

import (
	"io"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// ephemeralFileSystems are the ephemeral file systems.
var ephemeralFileSystems = map[int64]string{
	unix.TMPFS_MAGIC:           "an in-memory file system (tmpfs)",
	unix.RAMFS_MAGIC:           "an in-memory file system (ramfs)",
	unix.OVERLAYFS_SUPER_MAGIC: "a container layer (overlay)",
}

// networkFileSystems are the network file systems, where each sync costs a round trip.
var networkFileSystems = map[int64]string{
	unix.NFS_SUPER_MAGIC:  "a network file system (nfs)",
	unix.SMB_SUPER_MAGIC:  "a network file system (smb)",
	unix.SMB2_SUPER_MAGIC: "a network file system (smb)",
	unix.CIFS_SUPER_MAGIC: "a network file system (cifs)",
	unix.CEPH_SUPER_MAGIC: "a network file system (ceph)",
	unix.AFS_SUPER_MAGIC:  "a network file system (afs)",
	unix.V9FS_MAGIC:       "a shared host directory (9p)",
}

// EphemeralVolumeKind describes the file system of dir if it is ephemeral, and returns "" otherwise.
func EphemeralVolumeKind(dir string) string { return ephemeralFileSystems[fileSystemType(dir)] }

func networkVolumeKind(dir string) string { return networkFileSystems[fileSystemType(dir)] }

func fileSystemType(dir string) int64 {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0
	}
	return int64(uint32(s.Type)) //nolint:gosec // 32 bits count, and it has another type on some processors
}

// OpenFileLimit returns the open file limit.
func OpenFileLimit() (limit uint64, known bool) {
	var l unix.Rlimit
	err := unix.Getrlimit(unix.RLIMIT_NOFILE, &l)
	return l.Max, err == nil // Go raises the soft limit to Max at startup
}

// isClockUnsynchronised reports whether the kernel considers the clock unsynchronised. It returns false
// if the query is not permitted, as in some containers.
func isClockUnsynchronised() bool {
	var t unix.Timex
	_, err := unix.Adjtimex(&t)
	return err == nil && t.Status&unix.STA_UNSYNC != 0
}

// availableMemory returns the memory available to this process: its cgroup limit, or else its current
// use plus free memory. It returns 0 if unknown.
func availableMemory() uint64 {
	if limit := memoryLimit("/"); limit > 0 {
		return limit
	}
	free, used := readKiBField("/proc/meminfo", "MemAvailable:"), readKiBField("/proc/self/status", "VmRSS:")
	if free == 0 {
		return 0
	}
	return free + used
}

// memoryTotal returns the machine's memory or, if that is lower, the cgroup limit. It returns 0
// if unknown.
func memoryTotal() uint64 {
	total := readKiBField("/proc/meminfo", "MemTotal:")
	if limit := memoryLimit("/"); limit > 0 && (total == 0 || limit < total) {
		return limit
	}
	return total
}

// memoryLimit returns the lowest memory limit of this process's cgroups, or 0. root is the
// directory that contains proc and sys.
func memoryLimit(root string) (lowest uint64) {
	groups, err := os.ReadFile(path.Join(root, "proc/self/cgroup"))
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(groups)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3) // number, controllers, path
		if len(parts) != 3 || parts[1] != "" && !slices.Contains(strings.Split(parts[1], ","), "memory") {
			continue
		}
		for group := path.Join("/", parts[2]); ; group = path.Dir(group) {
			for _, text := range readCgroupLimits(root, group, parts[1] != "") {
				// "No limit" is written as "max" or a number near 2^63.
				limit, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64)
				if err == nil && limit < 1<<60 && (lowest == 0 || limit < lowest) {
					lowest = limit
				}
			}
			if group == "/" {
				break
			}
		}
	}
	return lowest
}

// readCgroupLimits returns the memory limits of one cgroup, with "" for those that it lacks.
func readCgroupLimits(root, group string, isV1 bool) []string {
	if isV1 {
		// A container sees no directory above its own, so only memory.stat shows a limit such as that of an ECS task.
		dir := path.Join(root, "sys/fs/cgroup/memory", group)
		own, _ := os.ReadFile(path.Join(dir, "memory.limit_in_bytes"))
		return []string{string(own), readField(path.Join(dir, "memory.stat"), "hierarchical_memory_limit")}
	}
	dir := path.Join(root, "sys/fs/cgroup", group)
	hard, _ := os.ReadFile(path.Join(dir, "memory.max"))
	high, _ := os.ReadFile(path.Join(dir, "memory.high")) // above it, the kernel stalls the process
	return []string{string(hard), string(high)}
}

// readKiBField reads a line such as "MemAvailable: 123 kB" and returns bytes, or 0.
func readKiBField(file, name string) uint64 {
	n, _ := strconv.ParseUint(readField(file, name), 10, 54)
	return n << 10
}

// readField returns the second word of the line that starts with name, or "".
func readField(file, name string) string {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == name {
			return words[1]
		}
	}
	return ""
}

// growPipe makes room in out, if it is a pipe, for a full logQueue. A stalled reader then finds a node's last lines after its exit.
func growPipe(out io.Writer) {
	if file, ok := out.(*os.File); ok {
		_, _ = unix.FcntlInt(file.Fd(), unix.F_SETPIPE_SZ, 2*logQueueBytes) // fails for other files
	}
}
