package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Pids are processes whose processor time is counted.
type Pids []int

var self = Pids{os.Getpid()}

func (p *Pids) String() string { return fmt.Sprint(*p) }

// Set takes numbers separated by commas.
func (p *Pids) Set(text string) error {
	for each := range strings.SplitSeq(text, ",") {
		pid, err := strconv.Atoi(each)
		if err != nil {
			return err
		}
		*p = append(*p, pid)
	}
	return nil
}

// cpuMs is the processor time that the processes have used so far, in milliseconds; 0 if it cannot be read.
func (p Pids) cpuMs() float64 {
	var sum float64
	for _, pid := range p {
		// This is the ID that clock_getcpuclockid(3) returns on Linux. /proc counts only in steps of 10 ms.
		clock := int32(^pid<<3 | 2)
		var used unix.Timespec
		if unix.ClockGettime(clock, &used) != nil {
			return 0
		}
		sum += float64(used.Nano()) / 1e6
	}
	return sum
}

// awaitIdle returns when the processes have used less than a tenth of a processor for a while.
func (p Pids) awaitIdle() {
	const intervalMs = 300
	for {
		before := p.cpuMs()
		time.Sleep(intervalMs * time.Millisecond)
		if p.cpuMs()-before < intervalMs/10 {
			return
		}
	}
}
