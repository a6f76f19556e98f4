// Prints the milliseconds of CPU that an agent uses for a megabyte that is read or written, or for a new connection with one request.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"

	"golang.org/x/sys/unix"

	"ringrift.io/bench/peers/kv"
)

const (
	megabyte   = 1_000_000
	valueBytes = megabyte / 4
)

func main() {
	url := flag.String("url", "", "the agent's URL")
	pid := flag.Int("pid", 0, "the agent's process id")
	token := flag.String("token", "", "the agent's bearer token")
	load := flag.String("load", "", "read, write or connect")
	count := flag.Int64("count", 100, "megabytes or connections")
	flag.Parse()

	transport := kv.NewTransport()
	client := &http.Client{Transport: transport}
	before := cpuMillis(*pid)
	switch *load {
	case "read":
		// The agent has this document ready, so nothing hides the cost of TLS.
		for read := int64(0); read < *count*megabyte; {
			read += get(client, *url+"/openapi.json")
		}
	case "write":
		body := []byte(`{"value": "` + strings.Repeat("v", valueBytes) + `"}`)
		for range *count * megabyte / valueBytes {
			if err := kv.Put(context.Background(), client, *url+"/kv/large", *token, body); err != nil {
				log.Fatal(err)
			}
		}
	case "connect":
		// The client keeps no sessions, so each handshake is a full one.
		for range *count {
			get(client, *url+"/health/live")
			transport.CloseIdleConnections()
		}
	default:
		log.Fatalf("-load is %q: allowed are read, write and connect", *load)
	}
	fmt.Printf("%.2f\n", (cpuMillis(*pid)-before)/float64(*count))
}

// get returns the size of the answer.
func get(client *http.Client, url string) int64 {
	response, err := client.Get(url)
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	size, err := io.Copy(io.Discard, response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		log.Fatalf("GET %s: %s, %v", url, response.Status, err)
	}
	return size
}

// cpuMillis reads the CPU clock of another process, which is exact where /proc counts in steps of 10 ms.
func cpuMillis(pid int) float64 {
	const schedulerClock = 2 // The clock's id is built as by clock_getcpuclockid(3).
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|schedulerClock), &used); err != nil {
		log.Fatalf("the CPU time of process %d cannot be read: %v", pid, err)
	}
	return float64(used.Nano()) / 1e6
}
