// Package usage reads what another process has used. Each function ends the program if the process is gone.
package usage

import (
	"fmt"
	"log"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// CPUMillis reads the CPU clock of another process, which is exact where /proc counts in steps of 10 ms.
func CPUMillis(pid int) float64 {
	const schedulerClock = 2 // The clock's id is built as by clock_getcpuclockid(3).
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|schedulerClock), &used); err != nil {
		log.Fatalf("the CPU time of process %d cannot be read: %v", pid, err)
	}
	return float64(used.Nano()) / 1e6
}

// ResidentMegabytes includes mapped files.
func ResidentMegabytes(pid int) float64 { return field(pid, "status", "VmRSS") / 1024 }

// DiskBytes counts whole pages that the process has written to a disk.
func DiskBytes(pid int) float64 { return field(pid, "io", "write_bytes") }

func field(pid int, file, name string) (value float64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	if err == nil {
		_, rest, _ := strings.Cut(string(text), "\n"+name+":")
		_, err = fmt.Sscan(rest, &value)
	}
	if err != nil {
		log.Fatalf("%s of process %d cannot be read: %v", name, pid, err)
	}
	return value
}
