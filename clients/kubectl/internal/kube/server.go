// Package kube is the shell around everything else: it asks the API server, and through it the agents, and puts what goes wrong into words.
package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // A kubeconfig may name an auth-provider, such as oidc.
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"ringrift.io/kubectl-ringrift/internal/advice"
	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
)

// FieldManager is the name under which changes are made, as kubectl get --show-managed-fields has it.
// It must not begin with "kubectl", because Flux removes the fields of such managers.
const FieldManager = "ringrift-plugin"

// Resources that are asked for.
var (
	Clusters     = schema.GroupVersionResource{Group: cluster.Group, Version: cluster.Version, Resource: cluster.Plural}
	Pools        = schema.GroupVersionResource{Group: cluster.Group, Version: cluster.Version, Resource: cluster.PoolPlural}
	Pods         = core("pods")
	Events       = core("events")
	Nodes        = core("nodes")
	Secrets      = core("secrets")
	ConfigMaps   = core("configmaps")
	Services     = core("services")
	Claims       = core("persistentvolumeclaims")
	StatefulSets = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "statefulsets"}
	Budgets      = schema.GroupVersionResource{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"}
	Policies     = schema.GroupVersionResource{Group: "networking.k8s.io", Version: "v1", Resource: "networkpolicies"}
)

func core(resource string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Version: "v1", Resource: resource}
}

// Flags are kubectl's own: which API server, who asks, and in which namespace.
type Flags struct {
	rules     *clientcmd.ClientConfigLoadingRules
	overrides clientcmd.ConfigOverrides
	set       *pflag.FlagSet
}

// AddFlags takes the flags from the command line.
func AddFlags(flags *pflag.FlagSet) *Flags {
	f := &Flags{rules: clientcmd.NewDefaultClientConfigLoadingRules(), set: flags}
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	// kubectl has none of these.
	names.AuthOverrideFlags.Username = clientcmd.FlagInfo{}
	names.AuthOverrideFlags.Password = clientcmd.FlagInfo{}
	names.ClusterOverrideFlags.ProxyURL = clientcmd.FlagInfo{}
	clientcmd.BindOverrideFlags(&f.overrides, flags, names)
	flags.StringVar(&f.rules.ExplicitPath, "kubeconfig", "", "Path to the kubeconfig file to use for CLI requests.")
	return f
}

// Target has the flags that advice must repeat.
func (f *Flags) Target() advice.Target {
	given := advice.Target{}
	for _, name := range advice.Flags {
		if flag := f.set.Lookup(name); flag.Changed {
			given[name] = flag.Value.String()
		}
	}
	return given
}

// Server is an API server, and the namespace that is meant.
type Server struct {
	Namespace string
	config    *rest.Config
	context   string
	http      *http.Client
	dynamic   dynamic.Interface
	core      rest.Interface
}

// Place says where a command acts. It names the server too, because flags can replace that of the context.
func (s *Server) Place() string {
	if s.context == "" {
		return fmt.Sprintf("namespace %s at %s", s.Namespace, s.config.Host)
	}
	return fmt.Sprintf("namespace %s of context %s (%s)", s.Namespace, s.context, s.config.Host)
}

// Connect reads the KUBECONFIG; nothing is asked yet.
func (f *Flags) Connect() (*Server, error) {
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(f.rules, &f.overrides)
	raw, err := loader.RawConfig()
	if err != nil {
		return nil, problem.New(problem.Usage, "Cannot read the kubeconfig: %v. Choose another with --kubeconfig or the KUBECONFIG environment variable.", err)
	}
	name := raw.CurrentContext
	if f.overrides.CurrentContext != "" {
		name = f.overrides.CurrentContext
	}
	if _, there := raw.Contexts[name]; !there && name != "" {
		var names []string
		for known := range raw.Contexts {
			names = append(names, known)
		}
		slices.Sort(names)
		return nil, problem.New(problem.Usage, "The kubeconfig has no context %q. Available contexts: %s.", name, strings.Join(names, ", "))
	}
	config, err := loader.ClientConfig()
	if clientcmd.IsEmptyConfig(err) || errors.Is(err, rest.ErrNotInCluster) {
		return nil, problem.New(problem.Usage, "No kubeconfig found: set the KUBECONFIG environment variable, or pass --kubeconfig.")
	}
	if err != nil {
		return nil, problem.New(problem.Usage, "Invalid kubeconfig: %v", err)
	}
	namespace, _, err := loader.Namespace()
	if err != nil {
		return nil, problem.New(problem.Usage, "%v", err)
	}
	// A command asks a handful of things at once: the client's own brake would only make it slower.
	config.QPS = -1
	config.UserAgent = "kubectl-ringrift"
	config.WarningHandler = rest.NoWarnings{}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, problem.New(problem.Usage, "Cannot use the credentials in the kubeconfig: %v", err)
	}
	asker, err := dynamic.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, problem.New(problem.Usage, "%v", err)
	}
	server := &Server{Namespace: namespace, config: config, context: name, http: client, dynamic: asker}
	if err := server.connectCore(); err != nil {
		return nil, problem.New(problem.Usage, "%v", err)
	}
	return server, nil
}

// Find returns the cluster of that name, or the only one of the namespace where the name is empty. Where there is none, or more than one,
// the problem says what there is instead.
func (s *Server) Find(ctx context.Context, name string) (*cluster.Resource, error) {
	if name == "" {
		return s.only(ctx)
	}
	object, err := s.dynamic.Resource(Clusters).Namespace(s.Namespace).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, s.noneOf(ctx, name)
	}
	if err != nil {
		return nil, s.explain(err)
	}
	return read[cluster.Resource](object)
}

func (s *Server) only(ctx context.Context) (*cluster.Resource, error) {
	there, err := s.List(ctx, s.Namespace)
	if err != nil {
		return nil, err
	}
	switch len(there) {
	case 0:
		return nil, s.noneOf(ctx, "")
	case 1:
		return &there[0], nil
	default:
		return nil, problem.New(problem.Usage, "Namespace %s has several RingRiftClusters; specify one: %s.", s.Namespace, strings.Join(names(there), ", "))
	}
}

func names(clusters []cluster.Resource) []string {
	var names []string
	for i := range clusters {
		names = append(names, clusters[i].Name)
	}
	return names
}

// noneOf says what there is instead of a cluster that is not there.
func (s *Server) noneOf(ctx context.Context, name string) error {
	missing := "There is no RingRiftCluster in namespace " + s.Namespace + "."
	if name != "" {
		missing = fmt.Sprintf("There is no RingRiftCluster %q in namespace %s.", name, s.Namespace)
	}
	here, err := s.List(ctx, s.Namespace)
	if err != nil {
		return err
	}
	if len(here) > 0 {
		return problem.New(problem.NotFound, "%s Available: %s.", missing, strings.Join(names(here), ", "))
	}
	// Whoever may not look into other namespaces is told less.
	everywhere, err := s.List(ctx, "")
	if err != nil || len(everywhere) == 0 {
		return problem.New(problem.NotFound, "%s Choose another namespace with -n, or create one: kubectl apply -n %s -f samples/demo.yaml", missing, s.Namespace)
	}
	var elsewhere []string
	for i := range everywhere {
		elsewhere = append(elsewhere, fmt.Sprintf("-n %s %s", everywhere[i].Namespace, everywhere[i].Name))
	}
	const most = 5
	if len(elsewhere) > most {
		elsewhere = append(elsewhere[:most], fmt.Sprintf("and %d more", len(elsewhere)-most))
	}
	return problem.New(problem.NotFound, "%s In other namespaces: %s.", missing, strings.Join(elsewhere, "; "))
}

// List returns the clusters of a namespace, or of all where it is empty.
func (s *Server) List(ctx context.Context, namespace string) ([]cluster.Resource, error) {
	list, err := s.dynamic.Resource(Clusters).Namespace(namespace).List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) {
		return nil, problem.New(problem.NotFound, "The RingRiftCluster CRD is not installed (context %q). Choose another --context, or install the operator: "+
			"helm install ringrift helm/ringrift --namespace ringrift-system --create-namespace", s.context)
	}
	if err != nil {
		return nil, s.explain(err)
	}
	return readAll[cluster.Resource](list)
}

// PoolsOf returns a cluster's pools. There are none if Kubernetes lacks their CRD, or the user may not list them.
func (s *Server) PoolsOf(ctx context.Context, name string) ([]cluster.Pool, error) {
	list, err := s.dynamic.Resource(Pools).Namespace(s.Namespace).List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, s.explain(err)
	}
	pools, err := readAll[cluster.Pool](list)
	return slices.DeleteFunc(pools, func(pool cluster.Pool) bool { return pool.Spec.Cluster != name }), err
}

// Objects returns what there is of a kind as the API server has it. An empty namespace means all, an empty selector everything.
func (s *Server) Objects(ctx context.Context, kind schema.GroupVersionResource, namespace, selector string) (*unstructured.UnstructuredList, error) {
	list, err := s.dynamic.Resource(kind).Namespace(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	return list, s.explain(err)
}

// Object returns one object as the API server has it.
func (s *Server) Object(ctx context.Context, kind schema.GroupVersionResource, name string) (*unstructured.Unstructured, error) {
	object, err := s.dynamic.Resource(kind).Namespace(s.Namespace).Get(ctx, name, metav1.GetOptions{})
	return object, s.explain(err)
}

// Patch changes a cluster by a merge patch and returns it as it is then. With dryRun the API server checks the change and stores nothing.
func (s *Server) Patch(ctx context.Context, name string, patch any, dryRun bool) (*cluster.Resource, error) {
	body, err := json.Marshal(patch)
	if err != nil {
		return nil, err
	}
	options := metav1.PatchOptions{FieldManager: FieldManager}
	if dryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	object, err := s.dynamic.Resource(Clusters).Namespace(s.Namespace).Patch(ctx, name, types.MergePatchType, body, options)
	if err != nil {
		return nil, s.explain(err)
	}
	return read[cluster.Resource](object)
}

// How long an API server may be away while a cluster is followed, and how long to wait before it is asked again.
const (
	mostAway = time.Minute
	again    = time.Second
)

// Follow calls with each new state of the cluster, the present one first, until it returns true or the context ends. An API server that was there may be away
// for a minute.
func (s *Server) Follow(ctx context.Context, name string, each func(*cluster.Resource) (done bool, err error)) error {
	var answered time.Time
	for {
		done, err := s.followOnce(ctx, name, &answered, each)
		if done {
			return err
		}
		var known *problem.Problem
		away := errors.As(err, &known) && known.Code == problem.Unreachable && time.Since(answered) < mostAway
		if err != nil && !away {
			return err
		}
		select {
		case <-ctx.Done():
			return s.explain(ctx.Err())
		case <-time.After(again):
		}
	}
}

// followOnce reads the cluster and watches it for as long as the connection lasts.
func (s *Server) followOnce(ctx context.Context, name string, answered *time.Time, each func(*cluster.Resource) (bool, error)) (bool, error) {
	now, err := s.Find(ctx, name)
	if err != nil {
		return false, err
	}
	*answered = time.Now()
	if done, err := each(now); done || err != nil {
		return true, err
	}
	changes, err := s.dynamic.Resource(Clusters).Namespace(s.Namespace).Watch(ctx, metav1.ListOptions{
		FieldSelector:   "metadata.name=" + name,
		ResourceVersion: now.ResourceVersion,
	})
	if err != nil {
		return false, s.explain(err)
	}
	defer changes.Stop()
	done, err := follow(changes, each)
	*answered = time.Now()
	return done, err
}

func follow(changes watch.Interface, each func(*cluster.Resource) (bool, error)) (bool, error) {
	for change := range changes.ResultChan() {
		object, ok := change.Object.(*unstructured.Unstructured)
		if !ok || change.Type == watch.Error {
			return false, nil // The API server forgets old versions; the present one is read anew.
		}
		if change.Type == watch.Deleted {
			return false, problem.New(problem.NotFound, "The RingRiftCluster %q was deleted.", object.GetName())
		}
		resource, err := read[cluster.Resource](object)
		if err != nil {
			return false, err
		}
		if done, err := each(resource); done || err != nil {
			return done, err
		}
	}
	return false, nil
}

// Logs returns the last lines of a container's log.
func (s *Server) Logs(ctx context.Context, namespace, pod, container string, previous bool, lines int) ([]byte, error) {
	return s.raw(ctx, fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/log", url.PathEscape(namespace), url.PathEscape(pod)), url.Values{
		"container":  {container},
		"previous":   {strconv.FormatBool(previous)},
		"tailLines":  {strconv.Itoa(lines)},
		"timestamps": {"true"},
	})
}

// Version returns what the API server says of its own version, as JSON.
func (s *Server) Version(ctx context.Context) ([]byte, error) { return s.raw(ctx, "/version", nil) }

func (s *Server) raw(ctx context.Context, path string, query url.Values) ([]byte, error) {
	target, err := s.url(path)
	if err != nil {
		return nil, err
	}
	target.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return nil, err
	}
	response, err := s.http.Do(request)
	if err != nil {
		return nil, s.explain(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		var status metav1.Status
		if json.Unmarshal(body, &status) == nil && status.Message != "" {
			err = errors.New(status.Message)
		} else {
			err = fmt.Errorf("the API server returned %s", response.Status)
		}
	}
	return body, s.explain(err)
}

func read[T any](object *unstructured.Unstructured) (*T, error) {
	var value T
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &value); err != nil {
		return nil, problem.New(problem.Failed, "%s %q cannot be read: %v. Check that the plugin and operator versions match.", object.GetKind(), object.GetName(), err)
	}
	return &value, nil
}

func readAll[T any](list *unstructured.UnstructuredList) ([]T, error) {
	values := make([]T, 0, len(list.Items))
	for i := range list.Items {
		value, err := read[T](&list.Items[i])
		if err != nil {
			return nil, err
		}
		values = append(values, *value)
	}
	return values, nil
}
