package main

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
)

// longLists measures the first lists of pods that a JSON client has written, so that nothing has been encoded as protobuf.
func longLists(r *Run) {
	config := r.newConfig()
	config.ContentType = "application/json"
	writer := must(kubernetes.NewForConfig(config))
	ns := r.newNamespace(writer)
	inParallel(r.Workers, r.Pods, func(i int) {
		must(writer.CoreV1().Pods(ns).Create(r, podOf(i), metav1.CreateOptions{}))
	})

	pods := r.newClient().CoreV1().Pods(ns)
	podMetadata := must(metadata.NewForConfig(r.newConfig())).Resource(corev1.SchemeGroupVersion.WithResource("pods")).Namespace(ns)
	// These requests open the connections.
	must(pods.List(r, metav1.ListOptions{Limit: 1}))
	must(podMetadata.List(r, metav1.ListOptions{Limit: 1}))

	listMetadata := func() {
		expectCount("pods", len(must(podMetadata.List(r, metav1.ListOptions{})).Items), r.Pods)
	}
	r.duration("firstMetadataList", 1, listMetadata)
	r.duration("metadataList", listRepetitions, listMetadata)
	r.duration("firstList", 1, func() {
		expectCount("pods", len(must(pods.List(r, metav1.ListOptions{})).Items), r.Pods)
	})
}
