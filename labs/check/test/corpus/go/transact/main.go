// Correct: exactly once per input offset. The output and the offsets are committed in one Kafka transaction, which the
// session aborts after a rebalance. Any other error ends the process.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("invoicing"),
		kgo.ConsumeTopics("orders"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RequireStableFetchOffsets(),
		kgo.TransactionalID("invoicing-"+rand.Text()),
		kgo.TransactionTimeout(30*time.Second),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetches := session.PollFetches(ctx)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print("fetch failed: ", err) })
		if fetches.NumRecords() == 0 {
			continue
		}
		if err := session.Begin(); err != nil {
			log.Fatal(err)
		}
		var invoices []*kgo.Record
		for _, order := range fetches.Records() {
			invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value})
		}
		produced := session.ProduceSync(ctx, invoices...).FirstErr() == nil
		if _, err := session.End(ctx, kgo.TransactionEndTry(produced)); err != nil {
			log.Fatal(err)
		}
	}
}
