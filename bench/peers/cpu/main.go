// Prints the milliseconds of CPU that an agent uses for a megabyte that is read or written, or for a new connection with one request.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"strings"

	"ringrift.io/bench/peers/kv"
	"ringrift.io/bench/peers/usage"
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
	before := usage.CPUMillis(*pid)
	switch *load {
	case "read":
		// The agent has this document ready, so nothing hides the cost of TLS.
		for read := int64(0); read < *count*megabyte; {
			read += int64(len(kv.Get(client, *url+"/openapi.json")))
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
			kv.Get(client, *url+"/health/live")
			transport.CloseIdleConnections()
		}
	default:
		log.Fatalf("-load is %q: allowed are read, write and connect", *load)
	}
	fmt.Printf("%.2f\n", (usage.CPUMillis(*pid)-before)/float64(*count))
}
