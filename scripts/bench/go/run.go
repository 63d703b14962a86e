package main

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// Run has the settings and the results of one suite.
type Run struct {
	context.Context
	Config                          *rest.Config
	Pods, Workers, Watchers, Writes int
	Pids                            Pids
	Figures                         map[string]Figure
	connections                     atomic.Int64
}

// Figure is one result: PerSecond for rates, Ms for durations.
type Figure struct {
	PerSecond float64 `json:"perSecond,omitempty"`
	Ms        float64 `json:"ms,omitempty"`
	// CPUMs is the servers' processor time for one request, list or delivery, if the processes are known.
	CPUMs float64 `json:"cpuMs,omitempty"`
	// ClientCPUMs is this program's processor time for the same.
	ClientCPUMs float64 `json:"clientCpuMs,omitempty"`
	// Connections is the number of connections that the client opened meanwhile.
	Connections int64 `json:"connections"`
}

// newConfig returns settings for a client that shares no connection with other clients.
func (r *Run) newConfig() *rest.Config {
	config := rest.CopyConfig(r.Config)
	config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		r.connections.Add(1)
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	return config
}

func (r *Run) newClient() *kubernetes.Clientset {
	return must(kubernetes.NewForConfig(r.newConfig()))
}

// newNamespace makes a namespace that accepts pods. It stays, because a controller that empties it would disturb the next measurement.
func (r *Run) newNamespace(client kubernetes.Interface) string {
	ns := fmt.Sprintf("bench-%d", time.Now().UnixNano())
	must(client.CoreV1().Namespaces().Create(r, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}, metav1.CreateOptions{}))
	// Pods need this account, and an API server alone has no controller that makes it.
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	if _, err := client.CoreV1().ServiceAccounts(ns).Create(r, account, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		check(err)
	}
	return ns
}

// note records a figure with what it cost. The processor time is divided by total.
func (r *Run) note(name string, total int, measure func() Figure) {
	server, client, connections := r.Pids.cpuMs(), self.cpuMs(), r.connections.Load()
	figure := measure()
	figure.CPUMs = (r.Pids.cpuMs() - server) / float64(total)
	figure.ClientCPUMs = (self.cpuMs() - client) / float64(total)
	figure.Connections = r.connections.Load() - connections
	r.Figures[name] = figure
}

// rate records how many tasks a second the workers complete.
func (r *Run) rate(name string, workers, total int, task func(index int)) {
	r.note(name, total, func() Figure {
		start := time.Now()
		inParallel(workers, total, task)
		return Figure{PerSecond: float64(total) / time.Since(start).Seconds()}
	})
}

// duration records the median time of a task.
func (r *Run) duration(name string, repetitions int, task func()) {
	r.note(name, repetitions, func() Figure {
		times := make([]time.Duration, repetitions)
		for i := range times {
			start := time.Now()
			task()
			times[i] = time.Since(start)
		}
		slices.Sort(times)
		return Figure{Ms: float64(times[repetitions/2].Microseconds()) / 1000}
	})
}

// inParallel runs task(0) … task(total-1), several at a time.
func inParallel(workers, total int, task func(index int)) {
	var next atomic.Int64
	var wait sync.WaitGroup
	for range workers {
		wait.Go(func() {
			for index := int(next.Add(1)) - 1; index < total; index = int(next.Add(1)) - 1 {
				task(index)
			}
		})
	}
	wait.Wait()
}

func expectCount(what string, count, expected int) {
	if count != expected {
		check(fmt.Errorf("got %d %s, not %d", count, what, expected))
	}
}
