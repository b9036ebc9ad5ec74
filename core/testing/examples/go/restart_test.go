// A consumer continues after an unclean broker restart, and neither loses nor repeats a record. Run it with `go test`.
package billing

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func startKafka(t *testing.T) (servers, control string) {
	mqlab := cmp.Or(os.Getenv("MQLAB"), "mqlab")
	broker := exec.Command(mqlab, "broker", "--temporary", "--topic", "orders", "--control-port", "0")
	stdin, _ := broker.StdinPipe() // The broker exits when its stdin closes.
	stdout, _ := broker.StdoutPipe()
	must(t, broker.Start())
	t.Cleanup(func() { stdin.Close(); broker.Wait() })
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if ready := strings.Fields(lines.Text()); ready[0] == "ready" { // ready HOST:PORT control=URL
			return ready[1], strings.TrimPrefix(ready[2], "control=")
		}
	}
	t.Fatal("mqlab exited before it was ready")
	return
}

func post(t *testing.T, url string) {
	response, err := http.Post(url, "application/json", nil)
	must(t, err)
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode >= 300 {
		t.Fatalf("%s: %s", url, body)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestConsumerSurvivesABrokerKill(t *testing.T) {
	servers, control := startKafka(t)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, err := kgo.NewClient(kgo.SeedBrokers(servers), kgo.DefaultProduceTopic("orders"),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	must(t, err)
	defer client.Close()
	roundTrip := func(order string) {
		must(t, client.ProduceSync(ctx, kgo.StringRecord(order)).FirstErr())
		var records []*kgo.Record
		for len(records) == 0 && ctx.Err() == nil {
			records = client.PollFetches(ctx).Records()
		}
		if len(records) != 1 || string(records[0].Value) != order {
			t.Fatalf("expected only %s, got %v", order, records)
		}
		must(t, client.CommitRecords(ctx, records...))
	}

	roundTrip("order-1")
	post(t, control+"/brokers/1/kill")
	post(t, control+"/brokers/1/start")
	roundTrip("order-2")
}
