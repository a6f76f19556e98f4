package kv

import (
	"io"
	"log"
	"net/http"
)

// Get returns the body of the answer. Any answer but 200 ends the program.
func Get(client *http.Client, url string) []byte {
	response, err := client.Get(url)
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		log.Fatalf("GET %s: %s, %v", url, response.Status, err)
	}
	return body
}
