// Kills a leader and prints the milliseconds until one of its followers has acknowledged a write.
// Both systems are treated alike: a new write starts every 25 ms, so the result does not depend on a client's timeout.
package main

import (
	"context"
	"flag"
	"fmt"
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
	killed := time.Now()
	if err := syscall.Kill(*leader, syscall.SIGKILL); err != nil {
		log.Fatal(err)
	}
	fmt.Println(firstAcknowledged(ctx, writes).Sub(killed).Milliseconds())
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
