package kv

import (
	"log"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// ConnectEtcd returns a client with TLS that logs nothing. It ends the program if there can be none.
func ConnectEtcd(endpoint string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, TLS: trust(), Logger: zap.NewNop()})
	if err != nil {
		log.Fatal(err)
	}
	return client
}
