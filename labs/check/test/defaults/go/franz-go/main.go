package main

import (
	"context"

	"defaults/app"

	"github.com/twmb/franz-go/pkg/kgo"
)

func consume(ctx context.Context) {
	client, err := kgo.NewClient(kgo.SeedBrokers(app.Brokers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	app.Must(err)
	for {
		fetches := client.PollFetches(ctx)
		app.Must(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { app.Handle(record.Value) })
	}
}

func produce(ctx context.Context) {
	client, err := kgo.NewClient(kgo.SeedBrokers(app.Brokers...))
	app.Must(err)
	app.Serve(func(value []byte) error {
		return client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: value}).FirstErr()
	})
}

func main() {
	if app.IsConsumer {
		consume(context.Background())
	} else {
		produce(context.Background())
	}
}
