// Package kv has the benchmarks' clients for keys: of an agent's REST API, and of etcd.
package kv

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
)

// Put makes one request. Any answer but 200 is an error.
func Put(ctx context.Context, client *http.Client, url, token string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%d %s", response.StatusCode, answer)
	}
	return err
}
