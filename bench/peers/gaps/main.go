//go:build linux

// Starts ten writes a second at each of some members, and asks the first of them who leads.
// Prints cells of a table: the longest gap between two acknowledged writes at one member, the slowest write, the failed writes,
// the time until the last change of the leader, and by how much the term rose.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
	"ringrift.io/bench/peers/kv"
)

const (
	interval = 100 * time.Millisecond
	timeout  = 4 * time.Second
)

type leadership struct {
	Leader string `json:"leader"`
	Term   uint64 `json:"term"`
}

type member struct {
	put    func(context.Context) error
	status func(context.Context) (leadership, error)
}

// dialIn connects from within a network namespace. The thread stays locked, so that it ends with its goroutine.
func dialIn(namespace, address string) (conn net.Conn, err error) {
	file, err := os.Open(namespace)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var done sync.WaitGroup
	done.Go(func() {
		runtime.LockOSThread()
		if err = unix.Setns(int(file.Fd()), unix.CLONE_NEWNET); err == nil {
			conn, err = net.Dial("tcp", address)
		}
	})
	done.Wait()
	return conn, err
}

// agent takes NAMESPACE:PORT, and uses loopback there, as a workload does.
func agent(where, token string) member {
	namespace, port, _ := strings.Cut(where, ":")
	url := "http://127.0.0.1:" + port
	transport := &http.Transport{
		MaxIdleConnsPerHost: int(timeout / interval),
		DialContext:         func(_ context.Context, _, address string) (net.Conn, error) { return dialIn(namespace, address) },
	}
	client := &http.Client{Transport: transport, Timeout: timeout}
	return member{
		put: func(ctx context.Context) error {
			return kv.Put(ctx, client, url+"/kv/gaps", token, []byte(`{"value": 1}`))
		},
		status: func(context.Context) (now leadership, err error) {
			response, err := client.Get(url + "/raft/status")
			if err != nil {
				return now, err
			}
			defer response.Body.Close()
			err = json.NewDecoder(response.Body).Decode(&now)
			return now, err
		},
	}
}

func etcd(url string) member {
	client := kv.ConnectEtcd(url)
	return member{
		put: func(ctx context.Context) error {
			_, err := client.Put(ctx, "gaps", "1")
			return err
		},
		status: func(ctx context.Context) (leadership, error) {
			now, err := client.Status(ctx, url)
			if err != nil || now.Leader == 0 {
				return leadership{}, err
			}
			return leadership{fmt.Sprint(now.Leader), now.RaftTerm}, nil
		},
	}
}

type writes struct {
	sync.Mutex
	gap, slowest time.Duration
	failed       int
}

// run does not wait for one write before the next, so that the gap does not depend on the client's timeout.
func (w *writes) run(running context.Context, at member) {
	var open sync.WaitGroup
	acknowledged := time.Now()
	for tick := time.Tick(interval); running.Err() == nil; <-tick {
		open.Go(func() {
			ctx, cancel := context.WithTimeout(running, timeout)
			defer cancel()
			start := time.Now()
			err := at.put(ctx)
			w.Lock()
			defer w.Unlock()
			w.gap, w.slowest = max(w.gap, time.Since(acknowledged)), max(w.slowest, time.Since(start))
			if err == nil {
				acknowledged = time.Now()
			} else if running.Err() == nil {
				w.failed++
			}
		})
	}
	open.Wait()
}

func followLeader(running context.Context, at member) (changed string, terms uint64) {
	start := time.Now()
	first, err := at.status(running)
	if err != nil {
		log.Fatal(err)
	}
	last, changed := first, "it stays"
	for tick := time.Tick(interval); running.Err() == nil; <-tick {
		if now, err := at.status(running); err == nil && now.Leader != "" {
			if now.Leader != last.Leader {
				changed = fmt.Sprintf("%.1f", time.Since(start).Seconds())
			}
			last = now
		}
	}
	return changed, last.Term - first.Term
}

func main() {
	target := flag.String("target", "agent", "agent or etcd")
	token := flag.String("token", "", "the agents' credential")
	length := flag.Duration("for", 12*time.Second, "how long to measure")
	idle := flag.Bool("idle", false, "write nothing")
	flag.Parse()
	connect := etcd
	if *target == "agent" {
		connect = func(url string) member { return agent(url, *token) }
	}
	running, stop := context.WithCancel(context.Background())
	time.AfterFunc(*length, stop)
	var all writes
	var clients sync.WaitGroup
	for _, url := range flag.Args() {
		if !*idle {
			clients.Go(func() { all.run(running, connect(url)) })
		}
	}
	changed, terms := followLeader(running, connect(flag.Arg(0)))
	clients.Wait()
	fmt.Printf("%.1f | %.1f | %d | %s | %d\n", all.gap.Seconds(), all.slowest.Seconds(), all.failed, changed, terms)
}
