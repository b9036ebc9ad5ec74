// Bug: loses the messages that it holds when it is killed. It consumes with autoAck.
// Fix: acknowledge after the work.
package main

import (
	"log"

	"corpus/lib"
)

func main() {
	deliveries, err := lib.Open().Consume("orders", "", !lib.Safe, false, false, false, nil)
	lib.Must(err)
	for delivery := range deliveries {
		lib.Charge(delivery.Body)
		if lib.Safe {
			lib.Must(delivery.Ack(false))
		}
	}
	log.Fatal("the consumer has ended")
}
