// Bug: stays up without consuming after a closed connection or basic.cancel. The loop over the deliveries ends, and
// the health endpoint keeps the process alive.
// Fix: exit when the loop ends.
package main

import (
	"log"
	"net/http"

	"corpus/lib"
)

func main() {
	deliveries, err := lib.Open().Consume("orders", "", false, false, false, false, nil)
	lib.Must(err)
	go func() {
		for delivery := range deliveries {
			lib.Charge(delivery.Body)
			if err := delivery.Ack(false); err != nil {
				log.Print(err)
			}
		}
		if lib.Safe {
			log.Fatal("the consumer has ended")
		}
	}()
	lib.Must(http.ListenAndServe("127.0.0.1:0", nil))
}
