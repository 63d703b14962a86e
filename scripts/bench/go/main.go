// Measures an API server with requests like those of Go programs: client-go with its defaults (protobuf, HTTP/2 if the server supports it), without a rate
// limit.
//
//	bench --kubeconfig FILE [--suite verbs] [--pods 4000] [--workers 16] [--watchers 50] [--writes 1000]   prints one JSON object of figures
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"

	"k8s.io/client-go/tools/clientcmd"
)

var suites = map[string]func(*Run){
	"verbs":       verbs,
	"controllers": controllers,
	"lists":       longLists,
	"definitions": definitions,
}

func main() {
	var (
		kubeconfig = flag.String("kubeconfig", "", "the API server to load")
		useJSON    = flag.Bool("json", false, "send and accept JSON instead of protobuf")
		suite      = flag.String("suite", "verbs", "what is measured: verbs, controllers, lists or definitions")
		run        = Run{Context: context.Background(), Figures: map[string]Figure{}}
	)
	flag.IntVar(&run.Pods, "pods", 4000, "pods made")
	flag.IntVar(&run.Workers, "workers", 16, "requests in flight")
	flag.IntVar(&run.Watchers, "watchers", 50, "watches open at once")
	flag.IntVar(&run.Writes, "writes", 1000, "writes that every watch hears of")
	flag.Var(&run.Pids, "pids", "the server's processes, for their processor time to be counted")
	flag.Parse()
	measure, isKnown := suites[*suite]
	if !isKnown {
		check(fmt.Errorf("there is no suite %q", *suite))
	}
	run.Config = must(clientcmd.BuildConfigFromFlags("", *kubeconfig))
	// There is no rate limit, because the server is measured.
	run.Config.QPS = -1
	if *useJSON {
		run.Config.ContentType = "application/json"
	}
	measure(&run)
	check(json.NewEncoder(os.Stdout).Encode(run.Figures))
}

// check ends the program if there is an error.
func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
