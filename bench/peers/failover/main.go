// Kills or freezes a leader and prints the milliseconds until one of its followers has acknowledged a write.
// For agents it adds how long one request took that was sent at that moment, and when all knew the leader FAILED.
// Both systems are treated alike: a new write starts every 25 ms, so the result does not depend on a client's timeout.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"ringrift.io/bench/peers/kv"
)

const (
	interval     = 25 * time.Millisecond
	writesBefore = 10
	timeout      = 30 * time.Second
)

var observer = &http.Client{Transport: kv.NewTransport()}

type write func(context.Context) error

func main() {
	target := flag.String("target", "", "agent or etcd")
	followers := flag.String("followers", "", "the URL of each follower, separated by commas")
	leader := flag.Int("leader", 0, "the leader's process id")
	token := flag.String("token", "", "the agent's bearer token")
	frozen := flag.Bool("frozen", false, "send SIGSTOP, which looks like a lost host, instead of SIGKILL")
	drop := flag.String("drop", "", "the leader's ports as FIRST-LAST; packets to them are dropped from the fault on")
	dropIn := flag.String("drop-in", "/proc/self/ns/net", "the network namespace in which they are dropped")
	brief := flag.Bool("brief", false, "measure the first write only")
	flag.Parse()
	if *leader <= 0 {
		log.Fatalf("-leader is %d: it must be a process id", *leader)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()

	var writes []write
	for _, endpoint := range strings.Split(*followers, ",") {
		writes = append(writes, connect(*target, endpoint, *token))
	}
	var allKnowFailed func() error
	if *target == "agent" && !*brief {
		allKnowFailed = subscribe(ctx, strings.Split(*followers, ","))
	}
	for i := range writesBefore {
		if err := writes[i%len(writes)](ctx); err != nil {
			log.Fatalf("a write before the kill failed: %v", err)
		}
		time.Sleep(interval)
	}
	signal := syscall.SIGKILL
	if *frozen {
		signal = syscall.SIGSTOP
	}
	if *drop != "" {
		dropPackets(*drop, *dropIn)
	}
	killed := time.Now()
	if err := syscall.Kill(*leader, signal); err != nil {
		log.Fatal(err)
	}
	if allKnowFailed == nil {
		fmt.Println(firstAcknowledged(ctx, writes).Sub(killed).Milliseconds())
		return
	}
	single := measure(killed, func() error { return writes[0](ctx) })
	known := measure(killed, allKnowFailed)
	fmt.Println(firstAcknowledged(ctx, writes).Sub(killed).Milliseconds(), <-single, <-known)
}

func measure(since time.Time, do func() error) <-chan int64 {
	milliseconds := make(chan int64, 1)
	go func() {
		if err := do(); err != nil {
			log.Fatal(err)
		}
		milliseconds <- time.Since(since).Milliseconds()
	}()
	return milliseconds
}

// subscribe opens the agents' event streams, because polling would take CPU from the failover that is measured.
// The returned function waits until each agent has reported a member as FAILED.
func subscribe(ctx context.Context, agents []string) func() error {
	reported := make(chan error, len(agents))
	for _, agent := range agents {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, agent+"/events", nil)
		if err != nil {
			log.Fatal(err)
		}
		response, err := observer.Do(request)
		if err != nil {
			log.Fatal(err)
		}
		go func() { reported <- awaitFailed(response.Body) }()
	}
	return func() (err error) {
		for range agents {
			err = errors.Join(err, <-reported)
		}
		return err
	}
}

func awaitFailed(events io.Reader) error {
	lines := bufio.NewScanner(events)
	for lines.Scan() {
		if strings.Contains(lines.Text(), `"FAILED"`) {
			return nil
		}
	}
	return errors.Join(errors.New("the event stream ended before a member was FAILED"), lines.Err())
}

// dropPackets makes the ports unreachable without a refusal. It needs a network namespace of its own.
func dropPackets(ports, namespace string) {
	rules := fmt.Sprintf("table ip bench { chain input { type filter hook input priority 0; th dport %s drop; }; }", ports)
	if output, err := exec.Command("nsenter", "--net="+namespace, "nft", rules).CombinedOutput(); err != nil {
		log.Fatalf("nft: %v: %s", err, output)
	}
}

func connect(target, endpoint, token string) write {
	switch target {
	case "agent":
		client := &http.Client{Transport: kv.NewTransport()}
		return func(ctx context.Context) error {
			return kv.Put(ctx, client, endpoint+"/kv/failover", token, []byte(`{"value": "v"}`))
		}
	case "etcd":
		client := kv.ConnectEtcd(endpoint)
		return func(ctx context.Context) error {
			_, err := client.Put(ctx, "failover", "v")
			return err
		}
	default:
		log.Fatalf("-target is %q: allowed are agent and etcd", target)
		return nil
	}
}

func firstAcknowledged(ctx context.Context, writes []write) time.Time {
	acknowledged := make(chan time.Time, timeout/interval+1)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for i := 0; ; i++ {
		go func() {
			if writes[i%len(writes)](ctx) == nil {
				acknowledged <- time.Now()
			}
		}()
		select {
		case at := <-acknowledged:
			return at
		case <-ctx.Done():
			log.Fatalf("no write was acknowledged within %s", timeout)
		case <-tick.C:
		}
	}
}
