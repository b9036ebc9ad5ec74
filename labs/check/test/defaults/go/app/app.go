// Package app is the application around each client: a handler for consumed messages, and an HTTP endpoint that
// publishes.
package app

import (
	"bytes"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
)

var (
	Brokers    = strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	IsConsumer = os.Getenv("ROLE") == "consumer"
	Safe       = os.Getenv("SAFE") == "1"
)

// Must ends the process on an error.
func Must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Call makes the HTTP call for a message.
func Call(value []byte) error {
	response, err := http.Post(os.Getenv("PAYMENTS_URL"), "application/json", bytes.NewReader(value))
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode >= 300 {
		return errors.New(response.Status)
	}
	return nil
}

func Handle(value []byte) {
	Must(Call(value))
}

// Serve acknowledges a request only if publish succeeds.
func Serve(publish func(value []byte) error) {
	Must(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = publish(value)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})))
}
