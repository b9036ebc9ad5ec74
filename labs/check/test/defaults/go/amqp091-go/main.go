// The API has no defaults. Without SAFE, the arguments have the values of RabbitMQ's "Hello World" tutorial.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"sync"

	"defaults/app"

	amqp "github.com/rabbitmq/amqp091-go"
)

func declare(channel *amqp.Channel, name string, arguments amqp.Table) {
	arguments[amqp.QueueTypeArg] = amqp.QueueTypeQuorum
	_, err := channel.QueueDeclare(name, true, false, false, false, arguments)
	app.Must(err)
}

func process(body []byte) error {
	if !json.Valid(body) {
		return errors.New("not JSON")
	}
	return app.Call(body)
}

func consume(channel *amqp.Channel) {
	deliveries, err := channel.Consume("orders", "", true, false, false, false, nil)
	app.Must(err)
	go func() {
		for delivery := range deliveries {
			app.Must(process(delivery.Body))
		}
	}()
	select {}
}

func consumeSafely(channel *amqp.Channel) {
	deliveries, err := channel.Consume("orders", "", false, false, false, false, nil)
	app.Must(err)
	for delivery := range deliveries {
		if process(delivery.Body) == nil {
			app.Must(delivery.Ack(false))
		} else {
			app.Must(delivery.Nack(false, false))
		}
	}
	log.Fatal("the consumer was cancelled, or its channel has closed")
}

func publish(channel *amqp.Channel) {
	app.Serve(func(body []byte) error {
		return channel.PublishWithContext(context.Background(), "", "orders", false, false, amqp.Publishing{Body: body})
	})
}

func publishSafely(channel *amqp.Channel) {
	app.Must(channel.Confirm(false))
	returns := channel.NotifyReturn(make(chan amqp.Return, 1))
	closed := channel.NotifyClose(make(chan *amqp.Error, 1))
	go func() { log.Fatal(<-closed) }()
	// One message is in flight at a time, so a return belongs to it.
	var inFlight sync.Mutex
	app.Serve(func(body []byte) error {
		inFlight.Lock()
		defer inFlight.Unlock()
		message := amqp.Publishing{Body: body, DeliveryMode: amqp.Persistent}
		confirm, err := channel.PublishWithDeferredConfirm("", "orders", true, false, message)
		if err != nil {
			return err
		}
		isAcked := confirm.Wait()
		select {
		case <-returns:
			return errors.New("returned")
		default:
		}
		if !isAcked {
			return errors.New("not confirmed")
		}
		return nil
	})
}

func main() {
	connection, err := amqp.Dial(os.Getenv("AMQP_URL"))
	app.Must(err)
	channel, err := connection.Channel()
	app.Must(err)
	if app.Safe {
		declare(channel, "orders.dlq", amqp.Table{})
		declare(channel, "orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"})
	} else {
		declare(channel, "orders", amqp.Table{})
	}
	switch {
	case app.IsConsumer && app.Safe:
		consumeSafely(channel)
	case app.IsConsumer:
		consume(channel)
	case app.Safe:
		publishSafely(channel)
	default:
		publish(channel)
	}
}
