package tokens

import (
	"cmp"
	"encoding/base64"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// maxNodes is enough to outlast the replacement of a node.
const maxNodes = 3

// ControllerTime is how long a load balancer's controller may take to notice a Service.
const ControllerTime = 30 * time.Second

// AwaitsLoadBalancer says whether the Service's address is still to come. A cloud's firewall usually closes the node
// ports, so they are the fallback only if no controller has marked the Service, as in a cluster without load balancers.
func AwaitsLoadBalancer(service *corev1.Service, hostNames []string, waited time.Duration) bool {
	pending := service.Spec.Type == corev1.ServiceTypeLoadBalancer && len(hostNames) == 0 && len(service.Status.LoadBalancer.Ingress) == 0
	marked := len(service.Finalizers) > 0 || service.Spec.LoadBalancerClass != nil
	return pending && (marked || waited < ControllerTime)
}

// Addresses returns the URLs at which a machine may reach the outside port, and a warning if that is doubtful.
func Addresses(service *corev1.Service, hostNames []string, nodes []corev1.Node) (urls []string, warning string) {
	port := service.Spec.Ports[0]
	hosts, number := hostNames, port.Port
	if len(hosts) == 0 {
		for _, ingress := range service.Status.LoadBalancer.Ingress {
			hosts = append(hosts, cmp.Or(ingress.Hostname, ingress.IP))
		}
	}
	switch {
	case len(hosts) > 0 && service.Spec.Type == corev1.ServiceTypeNodePort:
		number = port.NodePort
	case len(hosts) > 0:
	case port.NodePort == 0:
		hosts, warning = []string{service.Spec.ClusterIP}, "This is a cluster IP, which usually only pods reach."
	default:
		hosts, number = nodeAddresses(nodes), port.NodePort
		warning = "The Service has no load balancer address, so the command uses node addresses, which may change."
	}
	for _, host := range hosts {
		urls = append(urls, "https://"+net.JoinHostPort(host, strconv.Itoa(int(number))))
	}
	return urls, warning
}

func nodeAddresses(nodes []corev1.Node) []string {
	for _, kind := range []corev1.NodeAddressType{corev1.NodeExternalIP, corev1.NodeInternalIP} {
		var found []string
		for _, node := range nodes {
			if at := slices.IndexFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Type == kind }); at >= 0 {
				found = append(found, node.Status.Addresses[at].Address)
			}
		}
		if len(found) > 0 {
			return found[:min(len(found), maxNodes)]
		}
	}
	return nil
}

// Join is what a machine needs to reach a cluster.
type Join struct {
	URLs   []string
	Secret string
	// Authority is empty if the certificate is a public one.
	Authority []byte
	// HostNames are in the certificate. Any other host is checked against ServerName, which always is.
	HostNames  []string
	ServerName string
}

// Command sets every variable, so that none is left from another cluster. The clients take an empty one as unset.
func (j Join) Command() string {
	serverName := ""
	if len(j.Authority) > 0 && slices.ContainsFunc(j.URLs, j.isUnnamed) {
		serverName = j.ServerName
	}
	return "export RINGRIFT_URL='" + strings.ReplaceAll(strings.Join(j.URLs, ","), "'", `'\''`) + "'" +
		" RINGRIFT_CLUSTER_AUTH_TOKEN=" + j.Secret + " RINGRIFT_CLUSTER_AUTH_TOKEN_FILE=" +
		" RINGRIFT_TLS_SERVER_NAME=" + serverName +
		" RINGRIFT_CA_FILE= RINGRIFT_CA_DATA=" + base64.StdEncoding.EncodeToString(j.Authority)
}

func (j Join) isUnnamed(address string) bool {
	parsed, err := url.Parse(address)
	return err != nil || !slices.Contains(j.HostNames, parsed.Hostname())
}
