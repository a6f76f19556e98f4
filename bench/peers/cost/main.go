// Prints what clusters of agents cost beside etcd: at rest, for a write and for a read.
// Each argument is a cluster, as NAME=URLS=PIDS with commas in the lists. The first one is etcd.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"strings"
	"time"

	"ringrift.io/bench/peers/kv"
	"ringrift.io/bench/peers/usage"
)

const (
	restFrom  = 25 * time.Second
	restUntil = 40 * time.Second
	// The machine's speed varies, so the clusters take turns of this many requests.
	turn = 100
)

type cluster struct {
	name             string
	members          []member
	pids             []int
	leader, follower member
}

type clusters []*cluster

func main() {
	token := flag.String("token", "", "the agents' bearer token")
	started := flag.Int64("started", 0, "when the clusters were started, in Unix seconds")
	flag.Parse()
	var all clusters
	fmt.Print("| what |")
	for i, argument := range flag.Args() {
		all = append(all, connect(argument, i == 0, *token))
		fmt.Printf(" %s |", all[i].name)
	}
	fmt.Println("\n|---|" + strings.Repeat("---|", len(all)))
	all.rest(time.Unix(*started, 0))
	all.writes()
	all.reads()
}

func connect(argument string, isEtcd bool, token string) *cluster {
	parts := strings.Split(argument, "=")
	if len(parts) != 3 {
		log.Fatalf("a cluster is %q: give NAME=URLS=PIDS", argument)
	}
	c := &cluster{name: parts[0]}
	for url := range strings.SplitSeq(parts[1], ",") {
		if isEtcd {
			c.members = append(c.members, etcd{kv.ConnectEtcd(url)})
		} else {
			c.members = append(c.members, agent{&http.Client{Transport: kv.NewTransport()}, url, token})
		}
	}
	for text := range strings.SplitSeq(parts[2], ",") {
		pid, err := strconv.Atoi(text)
		check(err)
		c.pids = append(c.pids, pid)
	}
	return c
}

func (all clusters) rest(started time.Time) {
	time.Sleep(time.Until(started.Add(restFrom)))
	perVoter := func(c *cluster) float64 { return c.sum(usage.CPUMillis) / float64(len(c.pids)) }
	printRatios("a voter's first 25 s, ms of CPU", all.each(perVoter))
	used, written := all.rate(perVoter), all.rate(diskKilobytes)
	time.Sleep(restUntil - restFrom)
	printRatios("a voter at rest, 25 to 40 s after the start, ms/s", used())
	printCounts("written to disk at rest, KB/s", written())
	printCounts("the largest voter at rest, MB resident", all.each(func(c *cluster) (largest float64) {
		for _, pid := range c.pids {
			largest = max(largest, usage.ResidentMegabytes(pid))
		}
		return largest
	}))
}

func (all clusters) writes() {
	atLeader := func(c *cluster, key string) { c.leader.write(key) }
	atFollower := func(c *cluster, key string) { c.follower.write(key) }
	printRatios("each of the first 300 writes, ms", all.cpuPerRequest(300, atLeader))
	all.cpuPerRequest(700, atLeader)
	printRatios("a write at the leader, after 1,000, ms", all.cpuPerRequest(1000, atLeader))
	all.cpuPerRequest(1000, atFollower)
	printRatios("a write at a follower, after 1,000 there, ms", all.cpuPerRequest(1000, atFollower))
}

func (all clusters) reads() {
	read := func(c *cluster, key string) { c.leader.read(key) }
	all.cpuPerRequest(1000, read)
	written := all.rate(diskKilobytes)
	entries := all.growth(func(c *cluster) float64 {
		_, index := c.leader.status()
		return float64(index)
	})
	printRatios("a linearizable read at the leader, after 1,000, ms", all.cpuPerRequest(1000, read))
	printCounts("written to disk during 1,000 reads, KB/s", written())
	printCounts("log entries during 1,000 reads", entries())
}

// cpuPerRequest sends one request at a time, and returns the milliseconds that each costs all members together.
func (all clusters) cpuPerRequest(count int, request func(c *cluster, key string)) []float64 {
	for _, c := range all {
		c.findLeader()
	}
	millis := make([]float64, len(all))
	for range count / turn {
		for i, c := range all {
			before := c.sum(usage.CPUMillis)
			for n := range turn {
				request(c, "bench-"+strconv.Itoa(n))
			}
			millis[i] += (c.sum(usage.CPUMillis) - before) / float64(count)
		}
	}
	return millis
}

func (c *cluster) findLeader() {
	for i, m := range c.members {
		if leads, _ := m.status(); leads {
			if c.leader != nil && c.leader != m {
				log.Printf("%s: the leader has changed, so discard this run", c.name)
			}
			c.leader, c.follower = m, c.members[(i+1)%len(c.members)]
			return
		}
	}
	log.Fatalf("%s: nobody leads", c.name)
}

func (c *cluster) sum(of func(pid int) float64) (sum float64) {
	for _, pid := range c.pids {
		sum += of(pid)
	}
	return sum
}

func (all clusters) each(measure func(*cluster) float64) (values []float64) {
	for _, c := range all {
		values = append(values, measure(c))
	}
	return values
}

// growth returns a function that tells by how much each cluster's counter has grown since this call.
func (all clusters) growth(counter func(*cluster) float64) func() []float64 {
	before := all.each(counter)
	return func() []float64 {
		now := all.each(counter)
		for i := range now {
			now[i] -= before[i]
		}
		return now
	}
}

// rate is like growth, but for each second.
func (all clusters) rate(counter func(*cluster) float64) func() []float64 {
	since, growth := time.Now(), all.growth(counter)
	return func() []float64 {
		values := growth()
		for i := range values {
			values[i] /= time.Since(since).Seconds()
		}
		return values
	}
}

func diskKilobytes(c *cluster) float64 { return c.sum(usage.DiskBytes) / 1024 }

func printRatios(what string, values []float64) {
	fmt.Printf("| %s | %.2f |", what, values[0])
	for _, value := range values[1:] {
		fmt.Printf(" %.2f (%.2f times) |", value, value/values[0])
	}
	fmt.Println()
}

func printCounts(what string, values []float64) {
	fmt.Printf("| %s |", what)
	for _, value := range values {
		fmt.Printf(" %.0f |", value)
	}
	fmt.Println()
}
