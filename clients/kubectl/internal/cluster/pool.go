package cluster

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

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
	Ready      int         `json:"readyReplicas"`
	Busy       int         `json:"busy"`
	Idle       int         `json:"idle"`
	Decision   string      `json:"decision"`
	Conditions []Condition `json:"conditions"`
}

// Concern says why the pool is not known to be well.
func (p Pool) Concern() (reason, message string, found bool) {
	if len(p.Status.Conditions) == 0 {
		return "NoStatus", "The pool has no status yet. Check the operator's log.", true
	}
	for _, c := range p.Status.Conditions {
		if c.Type == "Degraded" && c.Status != "False" {
			return c.Reason, c.Message, true
		}
	}
	if p.Status.Ready < p.Status.Desired {
		return "ScalingUp", fmt.Sprintf("%d of %d pods are ready.", p.Status.Ready, p.Status.Desired), true
	}
	return "", "", false
}

// HeldDrain says what a node drain waits for in this pool; it is empty if none does.
func (p Pool) HeldDrain() string {
	for _, c := range p.Status.Conditions {
		if c.Type == "Ready" && c.Reason == "DrainHeld" {
			return c.Message
		}
	}
	return ""
}
