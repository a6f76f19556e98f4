package kv

import (
	"crypto/tls"
	"crypto/x509"
	"log"
	"net/http"
	"os"
	"path/filepath"
)

// NewTransport returns a transport for HTTP/1.1 that trusts the benchmark's certificate authority.
func NewTransport() *http.Transport {
	return &http.Transport{TLSClientConfig: trust()}
}

// trust reads the authority that bench/agents.sh has made. It ends the program if there is none.
func trust() *tls.Config {
	pem, err := os.ReadFile(filepath.Join(os.Getenv("RINGRIFT_TLS_DIR"), "ca.crt"))
	if err != nil {
		log.Fatalf("RINGRIFT_TLS_DIR must hold ca.crt: %v", err)
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(pem)
	return &tls.Config{RootCAs: authorities}
}
