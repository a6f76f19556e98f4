package kube

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// OutsideService returns the Service that leads to a cluster's outside port, or nil if it does not exist yet.
func (s *Server) OutsideService(ctx context.Context, r *cluster.Resource) (*corev1.Service, error) {
	var service corev1.Service
	err := s.core.Get().Namespace(s.Namespace).Resource(Services.Resource).Name(r.Name + "-outside").Do(ctx).Into(&service)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return &service, s.explain(err)
}

// Authority returns the certificate of a cluster's CA, as PEM.
func (s *Server) Authority(ctx context.Context, r *cluster.Resource) ([]byte, error) {
	var secret corev1.Secret
	err := s.core.Get().Namespace(s.Namespace).Resource(Secrets.Resource).Name(r.Name + "-tls").Do(ctx).Into(&secret)
	return secret.Data["ca.crt"], s.explain(err)
}
