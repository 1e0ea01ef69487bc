package serve_test

import (
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/windtunnel/windtunnel/scenarios/serve"
)

// Start a cluster, and serve its HTTP API. Clients connect to BootstrapServers.
func Example() {
	cluster, err := serve.Start(serve.Options{Brokers: 3, Topics: []serve.Topic{{Name: "orders", Partitions: 3}}})
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	api := httptest.NewServer(cluster)
	defer api.Close()
	fmt.Println("brokers:", cluster.BootstrapServers(), "API:", api.URL)
}
