package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
)

const protobufType = "application/vnd.kubernetes.protobuf"

// Canned gives the same answer to all requests for a resource, and sends an event to every watcher when an object is created. It shows the limit of the client
// itself.
type Canned struct {
	// canned objects and lists, by resource
	objects, all map[string][]byte
	event        []byte

	mu       sync.Mutex
	watchers map[chan struct{}]bool
}

// newCanned records its responses from a cluster, where it creates one object of each kind.
func newCanned(ctx context.Context, client kubernetes.Interface, pods int) (*Canned, error) {
	ns, err := newNamespace(ctx, client)
	if err != nil {
		return nil, err
	}
	pod, err := client.CoreV1().Pods(ns).Create(ctx, podOf("canned"), metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	config, err := client.CoreV1().ConfigMaps(ns).Create(ctx, configMapOf("canned"), metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	list := &corev1.PodList{}
	for range pods {
		list.Items = append(list.Items, *pod)
	}
	c := &Canned{objects: map[string][]byte{}, all: map[string][]byte{}, watchers: map[chan struct{}]bool{}}
	whole, bare := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), protobuf.NewRawSerializer(scheme.Scheme, scheme.Scheme)
	for _, each := range []struct {
		to       map[string][]byte
		resource string
		object   runtime.Object
	}{
		{c.objects, "pods", pod},
		{c.objects, "configmaps", config},
		{c.objects, "namespaces", &corev1.Namespace{}},
		{c.objects, "serviceaccounts", &corev1.ServiceAccount{}},
		{c.all, "pods", list},
		{c.all, "configmaps", &corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: "1"}}},
	} {
		gvks, _, err := scheme.Scheme.ObjectKinds(each.object)
		if err != nil {
			return nil, err
		}
		each.object.GetObjectKind().SetGroupVersionKind(gvks[0])
		if each.to[each.resource], err = runtime.Encode(whole, each.object); err != nil {
			return nil, err
		}
	}
	event := &metav1.WatchEvent{Type: "ADDED", Object: runtime.RawExtension{Raw: c.objects["configmaps"]}}
	body, err := runtime.Encode(bare, event)
	c.event = protobufFrame(body)
	return c, err
}

// protobufFrame adds the frame of a protobuf stream: four bytes with the length come first.
func protobufFrame(body []byte) []byte {
	n := len(body)
	return append([]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}, body...)
}

func (c *Canned) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	// /api/v1/namespaces[/NAME[/RESOURCE[/NAME]]]
	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	resource, named := "namespaces", len(parts) == 4
	if len(parts) > 4 {
		resource, named = parts[4], len(parts) == 6
	}
	w.Header().Set("Content-Type", protobufType)
	switch {
	case r.URL.Query().Get("watch") != "":
		c.watch(w, r)
	case r.Method == http.MethodGet && !named:
		_, _ = w.Write(c.all[resource])
	default:
		if r.Method == http.MethodPost && resource == "configmaps" {
			c.tell()
		}
		_, _ = w.Write(c.objects[resource])
	}
}

func (c *Canned) tell() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for each := range c.watchers {
		each <- struct{}{}
	}
}

func (c *Canned) watch(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", protobufType+";stream=watch")
	events := make(chan struct{}, 1<<16)
	c.mu.Lock()
	c.watchers[events] = true
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.watchers, events)
		c.mu.Unlock()
	}()
	out := http.NewResponseController(w)
	for _ = out.Flush(); ; {
		select {
		case <-r.Context().Done():
			return
		case <-events:
		}
		_, _ = w.Write(c.event)
		// sends the waiting events in the same write
		for range len(events) {
			<-events
			_, _ = w.Write(c.event)
		}
		_ = out.Flush()
	}
}

// serveCanned prints its address, and ends when its input ends.
func serveCanned(ctx context.Context, client kubernetes.Interface, in io.Reader, out io.Writer, pods int) error {
	canned, err := newCanned(ctx, client, pods)
	if err != nil {
		return err
	}
	server := httptest.NewUnstartedServer(canned)
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	if err := json.NewEncoder(out).Encode(map[string]string{"url": server.URL}); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, in)
	return err
}
