// Command policies enforces NetworkPolicies on one node of e2e/kube, with the engine that kind uses.
package main

import (
	"context"
	"flag"
	"log"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/kube-network-policies/pkg/networkpolicy"
)

func main() {
	var config networkpolicy.Config
	kubeconfig := flag.String("kubeconfig", "", "the path of a kubeconfig")
	flag.StringVar(&config.NodeName, "node", "", "this node's name")
	flag.IntVar(&config.QueueID, "queue", 0, "the netfilter queue that holds the packets")
	flag.Parse()

	server, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	if err != nil {
		log.Fatal(err)
	}
	client := kubernetes.NewForConfigOrDie(server)
	factory := informers.NewSharedInformerFactory(client, 0)
	core := factory.Core().V1()
	controller, err := networkpolicy.NewController(client, factory.Networking().V1().NetworkPolicies(),
		core.Namespaces(), core.Pods(), core.Nodes(), nil, nil, nil, config)
	if err != nil {
		log.Fatal(err)
	}
	factory.Start(nil)
	log.Fatal(controller.Run(context.Background()))
}
