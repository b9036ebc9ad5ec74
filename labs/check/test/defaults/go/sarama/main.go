package main

import (
	"context"

	"defaults/app"

	"github.com/IBM/sarama"
)

type handler struct{}

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		app.Handle(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func consume(config *sarama.Config) {
	group, err := sarama.NewConsumerGroup(app.Brokers, "billing", config)
	app.Must(err)
	for {
		app.Must(group.Consume(context.Background(), []string{"orders"}, handler{}))
	}
}

func produce(config *sarama.Config) {
	// SyncProducer requires this setting.
	config.Producer.Return.Successes = true
	if app.Safe {
		config.Producer.Idempotent = true
		config.Producer.RequiredAcks = sarama.WaitForAll
		config.Net.MaxOpenRequests = 1
	}
	producer, err := sarama.NewSyncProducer(app.Brokers, config)
	app.Must(err)
	app.Serve(func(value []byte) error {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.ByteEncoder(value)})
		return err
	})
}

func main() {
	if app.IsConsumer {
		consume(sarama.NewConfig())
	} else {
		produce(sarama.NewConfig())
	}
}
