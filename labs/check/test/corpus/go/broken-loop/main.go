// Bug: stops consuming after a long broker outage (the situation of kafka-go#1046). The loop ends on an error, and the
// health endpoint keeps the process alive.
// Fix: exit on the error.
package main

import (
	"bytes"
	"context"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func consume(reader *kafka.Reader) error {
	for {
		message, err := reader.FetchMessage(context.Background())
		if err != nil {
			return err
		}
		response, err := http.Post(os.Getenv("PAYMENTS_URL"), "application/json", bytes.NewReader(message.Value))
		if err != nil || response.StatusCode >= 300 {
			log.Fatal("not charged: ", err)
		}
		response.Body.Close()
		if err := reader.CommitMessages(context.Background(), message); err != nil {
			log.Print("not committed: ", err)
		}
	}
}

func main() {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:           strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","),
		GroupID:           "billing",
		Topic:             "orders",
		HeartbeatInterval: 500 * time.Millisecond,
	})
	go func() {
		log.Print(consume(reader))
		if os.Getenv("SAFE") == "1" {
			os.Exit(1)
		}
	}()
	log.Fatal(http.ListenAndServe("127.0.0.1:0", nil))
}
