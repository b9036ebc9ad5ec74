// Correct: exactly once. One SQL statement records the order id and the payment, and the offset is committed afterward.
// Any error ends the process.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/segmentio/kafka-go"
)

const payOnce = `
	WITH fresh AS (INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
	INSERT INTO payments (order_id) SELECT id FROM fresh`

func main() {
	ctx := context.Background()
	database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","),
		GroupID: "billing",
		Topic:   "orders",
		MaxWait: time.Second,
	})
	for {
		message, err := reader.FetchMessage(ctx)
		if err != nil {
			log.Fatal(err)
		}
		var order struct{ ID string }
		if err := json.Unmarshal(message.Value, &order); err != nil {
			log.Fatal(err)
		}
		if _, err := database.Exec(ctx, payOnce, order.ID); err != nil {
			log.Fatal(err)
		}
		if err := reader.CommitMessages(ctx, message); err != nil {
			log.Fatal(err)
		}
	}
}
