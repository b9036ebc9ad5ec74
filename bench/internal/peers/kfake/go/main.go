// Runs franz-go's kfake as one broker on a free loopback port, and prints `ready HOST:PORT`.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/twmb/franz-go/pkg/kfake"
)

func main() {
	dataDir := flag.String("data-dir", "", "store the log in this directory instead of in memory")
	fsync := flag.Bool("fsync", false, "fsync each batch before the acknowledgement")
	flag.Parse()

	options := []kfake.Opt{kfake.NumBrokers(1)}
	if *dataDir != "" {
		options = append(options, kfake.DataDir(*dataDir))
	}
	if *fsync {
		options = append(options, kfake.SyncWrites())
	}
	cluster, err := kfake.NewCluster(options...)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	fmt.Println("ready", cluster.ListenAddrs()[0])
	<-stop
}
