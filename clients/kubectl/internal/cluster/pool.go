package cluster

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PoolPlural names the resource of pools.
const PoolPlural = "ringriftpools"

// PoolOfLabel is on the pods of pools, with the name of their cluster.
const PoolOfLabel = Group + "/pool-of"

// Pool is a RingRiftPool.
type Pool struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		Cluster string `json:"cluster"`
	} `json:"spec"`
	Status PoolStatus `json:"status"`
}

// PoolStatus is a pool's size, and the reason for it.
type PoolStatus struct {
	Desired    int         `json:"desiredReplicas"`
	Pods       int         `json:"replicas"`
	Busy       int         `json:"busy"`
	Idle       int         `json:"idle"`
	Decision   string      `json:"decision"`
	Conditions []Condition `json:"conditions"`
}
