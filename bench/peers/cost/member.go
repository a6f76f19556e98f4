package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"ringrift.io/bench/peers/kv"
)

var value = strings.Repeat("v", 100)

// A member is the client of one process. A failed request ends the program.
type member interface {
	write(key string)
	read(key string)
	status() (leads bool, commitIndex uint64)
}

type agent struct {
	client     *http.Client
	url, token string
}

func (a agent) write(key string) {
	check(kv.Put(context.Background(), a.client, a.url+"/kv/"+key, a.token, []byte(`{"value": "`+value+`"}`)))
}

func (a agent) read(key string) { kv.Get(a.client, a.url+"/kv/"+key) }

func (a agent) status() (bool, uint64) {
	var status struct {
		Role        string
		CommitIndex uint64 `json:"commit_index"`
	}
	check(json.Unmarshal(kv.Get(a.client, a.url+"/raft/status"), &status))
	return strings.EqualFold(status.Role, "leader"), status.CommitIndex
}

type etcd struct{ client *clientv3.Client }

func (e etcd) write(key string) {
	_, err := e.client.Put(context.Background(), key, value)
	check(err)
}

func (e etcd) read(key string) {
	_, err := e.client.Get(context.Background(), key)
	check(err)
}

func (e etcd) status() (bool, uint64) {
	status, err := e.client.Status(context.Background(), e.client.Endpoints()[0])
	check(err)
	return status.Leader == status.Header.MemberId, status.RaftIndex
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
