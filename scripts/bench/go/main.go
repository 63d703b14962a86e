// Measures an API server with requests like those of Go programs: client-go with its defaults (protobuf, HTTP/2 if the server supports it), without a rate
// limit.
//
//	bench --kubeconfig FILE [--pods 4000] [--workers 16] [--watchers 50] [--writes 1000]   prints one JSON object of figures
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	var (
		kubeconfig = flag.String("kubeconfig", "", "the API server to load")
		useJSON    = flag.Bool("json", false, "send and accept JSON instead of protobuf")
		size       = Size{}
	)
	flag.IntVar(&size.Pods, "pods", 4000, "pods made")
	flag.IntVar(&size.Workers, "workers", 16, "requests in flight")
	flag.IntVar(&size.Watchers, "watchers", 50, "watches open at once")
	flag.IntVar(&size.Writes, "writes", 1000, "writes that every watch hears of")
	flag.IntVar(&size.Warm, "warm", 0, "pods of a first round that is not counted, so that what is compiled or cached on the way is there")
	flag.Var(&size.Pids, "pids", "the server's processes, for their processor time to be counted")
	only := flag.String("only", "", "what is measured, separated by commas; what needs pods needs create too")
	flag.Parse()
	if *only != "" {
		size.Only = strings.Split(*only, ",")
	}
	ctx := context.Background()
	client, err := clientOf(*kubeconfig, *useJSON)
	failed(err)
	figures, err := run(ctx, client, size)
	failed(err)
	failed(json.NewEncoder(os.Stdout).Encode(figures))
}

// failed ends the program if there is an error.
func failed(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, client kubernetes.Interface, size Size) (map[string]Figure, error) {
	if size.Warm > 0 {
		first := size
		first.Pods, first.Writes = size.Warm, size.Warm
		if _, err := Measure(ctx, client, first); err != nil {
			return nil, err
		}
	}
	return Measure(ctx, client, size)
}

// clientOf makes a client for the cluster in a kubeconfig. It has no rate limit, because the server is measured.
func clientOf(kubeconfig string, useJSON bool) (kubernetes.Interface, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS = -1
	if useJSON {
		config.ContentType = "application/json"
	}
	return kubernetes.NewForConfig(config)
}
