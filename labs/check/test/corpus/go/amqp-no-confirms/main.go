// Bug: loses accepted orders while RabbitMQ blocks its connection. Publishing succeeds when the socket takes the bytes.
// Fix: turn confirms on, and wait for each.
package main

import (
	"io"
	"log"
	"net/http"
	"os"

	"corpus/lib"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	channel := lib.Open()
	closed := channel.NotifyClose(make(chan *amqp.Error, 1))
	go func() { log.Fatal(<-closed) }()
	if lib.Safe {
		lib.Must(channel.Confirm(false))
	}
	http.HandleFunc("POST /orders", func(response http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			http.Error(response, err.Error(), http.StatusBadRequest)
			return
		}
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body}
		confirm, err := channel.PublishWithDeferredConfirm("", "orders", false, false, message)
		if err != nil || (lib.Safe && !confirm.Wait()) {
			http.Error(response, "not stored", http.StatusServiceUnavailable)
		}
	})
	lib.Must(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
