package main

import (
	"context"

	"defaults/app"

	"github.com/segmentio/kafka-go"
)

func consume(ctx context.Context) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: app.Brokers, GroupID: "billing", Topic: "orders"})
	next := reader.ReadMessage
	if app.Safe {
		next = reader.FetchMessage
	}
	for {
		message, err := next(ctx)
		app.Must(err)
		app.Handle(message.Value)
		if app.Safe {
			app.Must(reader.CommitMessages(ctx, message))
		}
	}
}

func produce(ctx context.Context) {
	writer := &kafka.Writer{Addr: kafka.TCP(app.Brokers...), Topic: "orders"}
	if app.Safe {
		writer.RequiredAcks = kafka.RequireAll
	}
	app.Serve(func(value []byte) error { return writer.WriteMessages(ctx, kafka.Message{Value: value}) })
}

func main() {
	if app.IsConsumer {
		consume(context.Background())
	} else {
		produce(context.Background())
	}
}
