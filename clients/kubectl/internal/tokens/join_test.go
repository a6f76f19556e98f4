package tokens

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func TestTheAddressIsTheMostStableOneThatThereIs(t *testing.T) {
	service := &corev1.Service{Spec: corev1.ServiceSpec{ClusterIP: "10.0.0.1", Ports: []corev1.ServicePort{{Port: 8771}}}}
	nodes := []corev1.Node{{Status: corev1.NodeStatus{Addresses: []corev1.NodeAddress{
		{Type: corev1.NodeInternalIP, Address: "10.1.0.1"}, {Type: corev1.NodeExternalIP, Address: "2001:db8::1"},
	}}}}
	expect := func(want string, warns bool, hostNames ...string) {
		t.Helper()
		if urls, warning := Addresses(service, hostNames, nodes); strings.Join(urls, ",") != want || (warning != "") != warns {
			t.Error(urls, warning)
		}
	}

	expect("https://10.0.0.1:8771", true)
	service.Spec.Type, service.Spec.Ports[0].NodePort = corev1.ServiceTypeNodePort, 30001
	expect("https://[2001:db8::1]:30001", true)
	expect("https://work.example.com:30001", false, "work.example.com")
	service.Spec.Type = corev1.ServiceTypeLoadBalancer
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "192.0.2.1"}}
	expect("https://192.0.2.1:8771", false)
	expect("https://work.example.com:8771", false, "work.example.com")
}

func TestNodePortsReplaceALoadBalancerOnlyIfNoControllerMakesOne(t *testing.T) {
	service := &corev1.Service{Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeLoadBalancer}}
	expect := func(want bool, waited time.Duration, hostNames ...string) {
		t.Helper()
		if AwaitsLoadBalancer(service, hostNames, waited) != want {
			t.Errorf("after %s, want %t", waited, want)
		}
	}

	expect(true, 0)
	expect(false, 0, "work.example.com")
	expect(false, ControllerTime)
	service.Finalizers = []string{"service.kubernetes.io/load-balancer-cleanup"}
	expect(true, time.Hour)
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "192.0.2.1"}}
	expect(false, 0)
}

func TestTheServerNameIsSetOnlyIfTheCertificateLacksTheHost(t *testing.T) {
	join := Join{URLs: []string{"https://192.0.2.1:8771"}, Secret: "s", Authority: []byte("ca"), ServerName: "demo.ml.svc"}
	if got := join.Command(); !strings.Contains(got, "SERVER_NAME=demo.ml.svc ") || !strings.HasSuffix(got, "CA_DATA=Y2E=") {
		t.Error(got)
	}
	for _, other := range []Join{{URLs: join.URLs, Authority: join.Authority, HostNames: []string{"192.0.2.1"}, ServerName: "x"}, {URLs: join.URLs, ServerName: "x"}} {
		if got := other.Command(); !strings.Contains(got, "SERVER_NAME= ") {
			t.Error(got)
		}
	}
}
