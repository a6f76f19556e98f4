// Writes a key at the leader, and prints the milliseconds from the start of each write until a client that waits at a follower knows.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"ringrift.io/bench/peers/kv"
)

const key = "watched"

var client = &http.Client{Transport: kv.NewTransport()}

func main() {
	target := flag.String("target", "", "agent or etcd")
	leader := flag.String("leader", "", "the URL that takes the writes")
	follower := flag.String("follower", "", "the URL at which the client waits")
	token := flag.String("token", "", "the agent's bearer token")
	count := flag.Int("count", 100, "writes")
	pause := flag.Duration("pause", 100*time.Millisecond, "before each write")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute+time.Duration(*count)*time.Second)
	defer cancel()

	changed := make(chan time.Time, *count)
	var write func() error
	switch *target {
	case "agent":
		write = func() error {
			return kv.Put(ctx, client, *leader+"/kv/"+key, *token, []byte(`{"value": "v"}`))
		}
		go pollAgent(*follower, changes(*follower, "").Cursor, changed)
	case "etcd":
		writer := kv.ConnectEtcd(*leader)
		write = func() error {
			_, err := writer.Put(ctx, key, "v")
			return err
		}
		go watchEtcd(kv.ConnectEtcd(*follower).Watch(ctx, key), changed)
	default:
		log.Fatalf("-target is %q: allowed are agent and etcd", *target)
	}
	for range *count {
		time.Sleep(*pause)
		start := time.Now()
		if err := write(); err != nil {
			log.Fatal(err)
		}
		select {
		case at := <-changed:
			fmt.Printf("%.1f\n", at.Sub(start).Seconds()*1000)
		case <-ctx.Done():
			log.Fatal("the waiting client was not told of a write")
		}
	}
}

type page struct {
	Cursor string
	Items  []json.RawMessage
}

func changes(agent, query string) (answer page) {
	response, err := client.Get(agent + "/kv-changes?prefix=" + key + query)
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || response.StatusCode != http.StatusOK {
		log.Fatalf("GET /kv-changes: %s, %v", response.Status, err)
	}
	return answer
}

func pollAgent(agent, cursor string, changed chan<- time.Time) {
	for {
		answer := changes(agent, "&wait_seconds=30&cursor="+url.QueryEscape(cursor))
		if len(answer.Items) > 0 {
			changed <- time.Now()
		}
		cursor = answer.Cursor
	}
}

func watchEtcd(events clientv3.WatchChan, changed chan<- time.Time) {
	for range events {
		changed <- time.Now()
	}
}
