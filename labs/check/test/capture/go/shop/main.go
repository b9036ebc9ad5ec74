// With the argument "send", publishes an order. Otherwise charges each order that has the right header.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	brokers := kgo.SeedBrokers(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"))
	if len(os.Args) > 1 {
		number := fmt.Sprintf("INV-%08d", rand.IntN(1e8))
		record := kgo.KeyStringRecord(number, fmt.Sprintf(`{"invoice":%q,"cents":500}`, number))
		record.Topic, record.Headers = "invoices", []kgo.RecordHeader{{Key: "type", Value: []byte("issued")}}
		must(must(kgo.NewClient(brokers)).ProduceSync(context.Background(), record).First())
		return
	}
	client := must(kgo.NewClient(brokers, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("refunds", "invoices")))
	for {
		for _, record := range client.PollFetches(context.Background()).Records() {
			if string(record.Headers[0].Value) == "issued" {
				must(http.Post(os.Getenv("API_URL")+"/charges", "application/json", bytes.NewReader(record.Value))).Body.Close()
			}
			must(0, client.CommitRecords(context.Background(), record))
		}
	}
}
