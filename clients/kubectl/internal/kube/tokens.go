package kube

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
)

const (
	// tokensAnnotation makes the operator read the Secret, which it may not watch.
	tokensAnnotation = cluster.Group + "/tokens"
	maxConflicts     = 20
)

// Tokens returns what is stored of a cluster's limited tokens, by name.
func (s *Server) Tokens(ctx context.Context, r *cluster.Resource) (map[string][]byte, error) {
	secret, err := s.tokenSecret(ctx, r)
	return secret.Data, err
}

// ChangeTokens stores what change makes of the tokens, and tells the operator. After a conflict it calls change again.
func (s *Server) ChangeTokens(ctx context.Context, r *cluster.Resource, change func(map[string][]byte) error) error {
	// Without this permission, a change would be stored and not take effect.
	if err := s.announceTokens(ctx, r, "", true); err != nil {
		return err
	}
	for conflicts := 0; ; conflicts++ {
		secret, err := s.tokenSecret(ctx, r)
		if err != nil {
			return err
		}
		if err := change(secret.Data); err != nil {
			return err
		}
		request := s.core.Post()
		if secret.ResourceVersion != "" {
			request = s.core.Put().Name(secret.Name)
		}
		var stored corev1.Secret
		err = request.Namespace(s.Namespace).Resource(Secrets.Resource).Param("fieldManager", FieldManager).Body(secret).Do(ctx).Into(&stored)
		if err == nil {
			return s.announceTokens(ctx, r, stored.ResourceVersion, false)
		}
		if conflict := apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err); !conflict || conflicts == maxConflicts {
			return s.explain(err)
		}
	}
}

func (s *Server) announceTokens(ctx context.Context, r *cluster.Resource, version string, dryRun bool) error {
	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]string{tokensAnnotation: version}}}
	_, err := s.Patch(ctx, r.Name, patch, dryRun)
	return err
}

// tokenSecret returns a new Secret if there is none.
func (s *Server) tokenSecret(ctx context.Context, r *cluster.Resource) (*corev1.Secret, error) {
	name := r.Name + "-tokens"
	var secret corev1.Secret
	err := s.core.Get().Namespace(s.Namespace).Resource(Secrets.Resource).Name(name).Do(ctx).Into(&secret)
	switch {
	case apierrors.IsNotFound(err):
		secret.ObjectMeta = metav1.ObjectMeta{
			Name:            name,
			Labels:          map[string]string{cluster.Label: r.Name},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: cluster.Group + "/" + cluster.Version, Kind: cluster.Kind, Name: r.Name, UID: r.UID}},
		}
	case err != nil:
		return &secret, s.explain(err)
	case secret.Labels[cluster.Label] != r.Name:
		return &secret, problem.New(problem.Attention, "The Secret %s does not belong to this cluster: it lacks the label %s=%s. Rename or delete it.", name, cluster.Label, r.Name)
	}
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	return &secret, nil
}
