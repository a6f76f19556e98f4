// Writes a key through each of some Services at a steady rate until its input ends, and retries nothing.
// Prints every write that fails, then one line for each kind of client; exits with 1 if any write failed.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"ringrift.io/bench/peers/kv"
)

// patience is longer than an agent holds a request while nobody leads.
const patience = 15 * time.Second

type writer struct {
	host, token    string
	keepAlive      bool
	client         *http.Client
	writes, failed int
	longest        time.Duration
}

func main() {
	authority := flag.String("ca", "", "file with the cluster's certificate authority")
	every := flag.Duration("every", 250*time.Millisecond, "time between two writes of one client")
	flag.Parse()
	pem, err := os.ReadFile(*authority)
	if err != nil {
		log.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(pem)

	var writers []*writer
	for _, service := range flag.Args() {
		host, address, found := strings.Cut(service, "=")
		if !found {
			log.Fatalf("%q is not NAME=ADDRESS", service)
		}
		writers = append(writers, newWriter(host, address, trusted, false), newWriter(host, address, trusted, true))
	}
	running, stop := context.WithCancel(context.Background())
	var group sync.WaitGroup
	for _, each := range writers {
		group.Go(func() { each.run(running, *every) })
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
	stop()
	group.Wait()
	os.Exit(report(writers))
}

func newWriter(host, address string, trusted *x509.CertPool, keepAlive bool) *writer {
	transport := &http.Transport{
		DisableKeepAlives: !keepAlive,
		TLSClientConfig:   &tls.Config{RootCAs: trusted},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(address, "8770"))
		},
	}
	client := &http.Client{Transport: transport, Timeout: patience}
	return &writer{host: host, token: os.Getenv("RINGRIFT_CLUSTER_AUTH_TOKEN"), keepAlive: keepAlive, client: client}
}

func (w *writer) run(running context.Context, every time.Duration) {
	for tick := time.Tick(every); running.Err() == nil; <-tick {
		start := time.Now()
		err := w.put()
		took := time.Since(start)
		w.writes++
		w.longest = max(w.longest, took)
		if err != nil {
			w.failed++
			fmt.Printf("%s %s, keep-alive %t: after %.1f s: %v\n", start.UTC().Format("15:04:05.000"), w.host, w.keepAlive, took.Seconds(), err)
		}
	}
}

func (w *writer) put() error {
	return kv.Put(context.Background(), w.client, "https://"+w.host+"/kv/drain", w.token, []byte(`{"value": 1}`))
}

// report returns the exit status.
func report(writers []*writer) (status int) {
	fmt.Println("| Service | keep-alive | writes | failed | longest, s |\n|---|---|---|---|---|")
	for _, w := range writers {
		fmt.Printf("| %s | %t | %d | %d | %.1f |\n", w.host, w.keepAlive, w.writes, w.failed, w.longest.Seconds())
		if w.failed > 0 {
			status = 1
		}
	}
	return status
}
