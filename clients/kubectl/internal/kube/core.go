package kube

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// connectCore makes the client for Kubernetes' own objects. They come as protocol buffers, which are read in a fraction of the time that their JSON
// takes; a RingRiftCluster exists as JSON alone.
func (s *Server) connectCore() error {
	scheme := runtime.NewScheme()
	if err := corev1.AddToScheme(scheme); err != nil {
		return err
	}
	config := rest.CopyConfig(s.config)
	config.APIPath = "/api"
	config.GroupVersion = &corev1.SchemeGroupVersion
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	config.ContentType = runtime.ContentTypeProtobuf
	config.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	client, err := rest.RESTClientForConfigAndClient(config, s.http)
	s.core = client
	return err
}

// list reads all objects of a kind; an empty namespace means all.
func (s *Server) list(ctx context.Context, kind schema.GroupVersionResource, namespace string, which metav1.ListOptions, into runtime.Object) error {
	return s.explain(s.core.Get().
		NamespaceIfScoped(namespace, namespace != "").
		Resource(kind.Resource).
		VersionedParams(&which, metav1.ParameterCodec).
		Do(ctx).
		Into(into))
}

// Pods describes the pods of a cluster's members; without a name those of all clusters of the namespace.
func (s *Server) Pods(ctx context.Context, name string) ([]cluster.Pod, error) {
	selector := cluster.Label
	if name != "" {
		selector += "=" + name
	}
	return s.pods(ctx, metav1.ListOptions{LabelSelector: selector})
}

// PoolPods returns the pods of all pools in the namespace.
func (s *Server) PoolPods(ctx context.Context) ([]cluster.Pod, error) {
	return s.pods(ctx, metav1.ListOptions{LabelSelector: cluster.PoolOfLabel})
}

// PoolPodsOf returns the pods of one cluster's pools.
func (s *Server) PoolPodsOf(ctx context.Context, name string) ([]cluster.Pod, error) {
	return s.pods(ctx, metav1.ListOptions{LabelSelector: cluster.PoolOfLabel + "=" + name})
}

// PoolPod returns the pod of that name if it belongs to a pool, or nil.
func (s *Server) PoolPod(ctx context.Context, name string) (*cluster.Pod, error) {
	named := fields.OneTermEqualSelector("metadata.name", name).String()
	pods, err := s.pods(ctx, metav1.ListOptions{LabelSelector: cluster.PoolOfLabel, FieldSelector: named})
	if len(pods) == 0 {
		return nil, err
	}
	return &pods[0], err
}

func (s *Server) pods(ctx context.Context, options metav1.ListOptions) ([]cluster.Pod, error) {
	var pods corev1.PodList
	err := s.list(ctx, Pods, s.Namespace, options, &pods)
	described := make([]cluster.Pod, 0, len(pods.Items))
	for i := range pods.Items {
		described = append(described, cluster.DescribePod(&pods.Items[i]))
	}
	return described, err
}

// Nodes returns the nodes of Kubernetes, which many users may not see.
func (s *Server) Nodes(ctx context.Context) ([]corev1.Node, error) {
	var nodes corev1.NodeList
	err := s.list(ctx, Nodes, "", metav1.ListOptions{}, &nodes)
	return nodes.Items, err
}

// EventsOf returns the Events about a pod, the oldest first.
func (s *Server) EventsOf(ctx context.Context, pod string) ([]corev1.Event, error) {
	return s.events(ctx, "involvedObject.kind=Pod,involvedObject.name="+pod)
}

// EventsAbout returns the Events about a cluster and everything that has its name in front, such as its pods; the oldest first.
func (s *Server) EventsAbout(ctx context.Context, name string) ([]corev1.Event, error) {
	events, err := s.events(ctx, "")
	return slices.DeleteFunc(events, func(event corev1.Event) bool {
		about := event.InvolvedObject.Name
		return about != name && !strings.HasPrefix(about, name+"-")
	}), err
}

func (s *Server) events(ctx context.Context, fields string) ([]corev1.Event, error) {
	var events corev1.EventList
	err := s.list(ctx, Events, s.Namespace, metav1.ListOptions{FieldSelector: fields}, &events)
	slices.SortStableFunc(events.Items, func(a, b corev1.Event) int { return EventTime(&a).Compare(EventTime(&b)) })
	return events.Items, err
}

// EventTime is when it was seen last, in whichever of the fields its author has put that.
func EventTime(event *corev1.Event) time.Time {
	switch {
	case event.Series != nil:
		return event.Series.LastObservedTime.Time
	case !event.LastTimestamp.IsZero():
		return event.LastTimestamp.Time
	case !event.EventTime.IsZero():
		return event.EventTime.Time
	default:
		return event.CreationTimestamp.Time
	}
}
