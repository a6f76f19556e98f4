// A program that leads by client-go's Lease election with its usual timings, and notes when its function starts and ends.
// SIGUSR1 makes the function fail.
// It is a module of its own, so that the other benchmarks do not compile client-go.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func main() {
	lease := flag.String("lease", "", "the Lease's name in the namespace default")
	release := flag.Bool("release", false, "give the Lease up on SIGTERM (ReleaseOnCancel)")
	flag.Parse()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	terminated, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	failed := make(chan os.Signal, 1)
	signal.Notify(failed, syscall.SIGUSR1)
	// The election ends only after the function has, as client-go demands of those who release the Lease.
	election, end := context.WithCancel(context.Background())
	defer end()
	leaderelection.RunOrDie(election, leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  metav1.ObjectMeta{Namespace: "default", Name: *lease},
			Client:     coordination.NewForConfigOrDie(config),
			LockConfig: resourcelock.ResourceLockConfig{Identity: fmt.Sprint(os.Getpid())},
		},
		LeaseDuration:   15 * time.Second,
		RenewDeadline:   10 * time.Second,
		RetryPeriod:     2 * time.Second,
		ReleaseOnCancel: *release,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) {
				note("start")
				select {
				case <-terminated.Done():
				case <-failed:
					// A function that only returned would keep the Lease for ever.
					log.Fatal("the disk is full")
				}
				note("end")
				end()
			},
			OnStoppedLeading: func() {},
		},
	})
}

func note(event string) {
	fmt.Println(event, os.Getpid(), time.Now().UnixMilli())
}
