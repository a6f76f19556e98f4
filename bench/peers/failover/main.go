// Kills or freezes a leader and prints the milliseconds until one of its followers has acknowledged a write.
// For agents it adds how long one request took that was sent at that moment, and when all knew the leader FAILED.
// Both systems are treated alike: a new write starts every 25 ms, so the result does not depend on a client's timeout.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"ringrift.io/bench/peers/kv"
)

const (
	interval     = 25 * time.Millisecond
	writesBefore = 10
	timeout      = 30 * time.Second
)

type write func(context.Context) error

func main() {
	target := flag.String("target", "", "agent or etcd")
	followers := flag.String("followers", "", "host:port of each follower, separated by commas")
	leader := flag.Int("leader", 0, "the leader's process id")
	token := flag.String("token", "", "the agent's bearer token")
	frozen := flag.Bool("frozen", false, "send SIGSTOP, which looks like a lost host, instead of SIGKILL")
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
	killed := time.Now()
	if err := syscall.Kill(*leader, signal); err != nil {
		log.Fatal(err)
	}
	if *target != "agent" {
		fmt.Println(firstAcknowledged(ctx, writes).Sub(killed).Milliseconds())
		return
	}
	single := measure(killed, func() error { return writes[0](ctx) })
	known := measure(killed, func() error { return allKnowFailed(ctx, strings.Split(*followers, ",")) })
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

func allKnowFailed(ctx context.Context, agents []string) error {
	for len(agents) > 0 && ctx.Err() == nil {
		time.Sleep(interval)
		for len(agents) > 0 && knowsFailed(agents[0]) {
			agents = agents[1:]
		}
	}
	return ctx.Err()
}

func knowsFailed(agent string) bool {
	response, err := http.Get("http://" + agent + "/members")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	members, err := io.ReadAll(response.Body)
	return err == nil && strings.Contains(string(members), `"FAILED"`)
}

func connect(target, endpoint, token string) write {
	switch target {
	case "agent":
		client := &http.Client{Transport: &http.Transport{}}
		return func(ctx context.Context) error {
			return kv.Put(ctx, client, "http://"+endpoint+"/kv/failover", token, []byte(`{"value": "v"}`))
		}
	case "etcd":
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		if err != nil {
			log.Fatal(err)
		}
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
