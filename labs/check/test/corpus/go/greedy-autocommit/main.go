// Bug: loses messages (franz-go#57). GreedyAutoCommit, which was the default when that issue was filed, commits
// everything that was polled. A crash after the commit skips the rest of the batch.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"

	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	store := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR")})
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.GreedyAutoCommit(),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		client.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			var order struct{ ID string }
			if err := json.Unmarshal(record.Value, &order); err != nil {
				log.Fatal(err)
			}
			if err := store.RPush(ctx, "payments", order.ID).Err(); err != nil {
				log.Fatal(err)
			}
		})
	}
}
