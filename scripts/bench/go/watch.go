package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"
)

const watchLimit = 2 * time.Minute

// watchDeliveries measures deliveries a second, from the first write until the last watcher has the last event.
func watchDeliveries(r *Run, maps typedcore.ConfigMapInterface) {
	ctx, cancel := context.WithTimeout(r, watchLimit)
	defer cancel()
	list := must(maps.List(ctx, metav1.ListOptions{Limit: 1}))
	var watchers sync.WaitGroup
	r.duration("openWatches", 1, func() {
		for range r.Watchers {
			stream := must(maps.Watch(ctx, metav1.ListOptions{ResourceVersion: list.ResourceVersion}))
			watchers.Go(func() {
				for received := range r.Writes {
					if _, isOpen := <-stream.ResultChan(); !isOpen {
						expectCount("events", received, r.Writes)
					}
				}
			})
		}
	})

	deliveries := r.Watchers * r.Writes
	r.note("watch", deliveries, func() Figure {
		start := time.Now()
		inParallel(r.Workers, r.Writes, func(i int) {
			must(maps.Create(ctx, configMapOf(fmt.Sprintf("watched-%d", i)), metav1.CreateOptions{}))
		})
		watchers.Wait()
		return Figure{PerSecond: float64(deliveries) / time.Since(start).Seconds()}
	})
}
