// Bug: loses an event. The outbox relay claims rows with DELETE ... RETURNING outside a transaction and then publishes
// them. A crash between the two steps loses the claimed rows.
package main

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

const placeOrder = `
	WITH fresh AS (INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
	INSERT INTO outbox (key, payload) SELECT id, $2 FROM fresh`

func relay(ctx context.Context, database *pgxpool.Pool, client *kgo.Client) {
	for range time.Tick(500 * time.Millisecond) {
		rows, _ := database.Query(ctx, "DELETE FROM outbox RETURNING key, payload")
		events, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*kgo.Record, error) {
			event := &kgo.Record{Topic: "orders"}
			return event, row.Scan(&event.Key, &event.Value)
		})
		if err == nil {
			err = client.ProduceSync(ctx, events...).FirstErr()
		}
		if err != nil {
			log.Print("relay failed: ", err)
		}
	}
}

func main() {
	ctx := context.Background()
	database, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...))
	if err != nil {
		log.Fatal(err)
	}
	go relay(ctx, database, client)

	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		var order struct{ ID string }
		body, _ := io.ReadAll(r.Body)
		if err := json.Unmarshal(body, &order); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		} else if _, err := database.Exec(r.Context(), placeOrder, order.ID, string(body)); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		} else {
			w.WriteHeader(http.StatusCreated)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
