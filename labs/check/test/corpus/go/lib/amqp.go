// Package lib has what the amqp091-go services share.
package lib

import (
	"bytes"
	"log"
	"net/http"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

var Safe = os.Getenv("SAFE") == "1"

func Must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Open connects, and declares the durable queue "orders".
func Open() *amqp.Channel {
	connection, err := amqp.Dial(os.Getenv("AMQP_URL"))
	Must(err)
	channel, err := connection.Channel()
	Must(err)
	_, err = channel.QueueDeclare("orders", true, false, false, false, nil)
	Must(err)
	Must(channel.Qos(10, 0, false))
	return channel
}

// Charge exits if the call fails.
func Charge(order []byte) {
	response, err := http.Post(os.Getenv("PAYMENTS_URL"), "application/json", bytes.NewReader(order))
	Must(err)
	response.Body.Close()
	if response.StatusCode >= 300 {
		log.Fatal(response.Status)
	}
}
