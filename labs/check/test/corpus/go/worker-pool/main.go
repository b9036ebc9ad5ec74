// Bug: loses a message (confluent-kafka-go#1179, here with Sarama). Each goroutine marks its message when it is done.
// Marking a later offset also commits an earlier message that is still in progress.
package main

import (
	"bytes"
	"context"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/IBM/sarama"
)

type handler struct{}

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	var workers sync.WaitGroup
	for range 8 {
		workers.Go(func() {
			for message := range claim.Messages() {
				charge(message.Value)
				session.MarkMessage(message, "")
			}
		})
	}
	workers.Wait()
	return nil
}

func charge(order []byte) {
	response, err := http.Post(os.Getenv("PAYMENTS_URL"), "application/json", bytes.NewReader(order))
	if err != nil {
		log.Fatal(err)
	}
	response.Body.Close()
	if response.StatusCode >= 300 {
		log.Fatal(response.Status)
	}
}

func main() {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), "billing", config)
	if err != nil {
		log.Fatal(err)
	}
	for {
		if err := group.Consume(context.Background(), []string{"orders"}, handler{}); err != nil {
			log.Fatal(err)
		}
	}
}
