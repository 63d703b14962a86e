package main

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coreapply "k8s.io/client-go/applyconfigurations/core/v1"
)

const listRepetitions = 5

var patch = []byte(`{"metadata":{"labels":{"patched":"yes"}}}`)

func podName(index int) string { return fmt.Sprintf("bench-%d", index) }

func podOf(index int) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: podName(index), Labels: map[string]string{"app": "bench"}},
		// no scheduler handles this pod, because only the API server is measured
		Spec: corev1.PodSpec{SchedulerName: "nobody", Containers: []corev1.Container{{Name: "web", Image: "nginx:1.27", Ports: []corev1.ContainerPort{{ContainerPort: 80}}}}},
	}
}

func configMapOf(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"key": "value"}}
}

// verbs connects, and then creates, gets, lists, patches, applies, deletes and watches objects.
func verbs(r *Run) {
	ns := r.newNamespace(r.newClient())
	client := r.newClient()
	pods, maps := client.CoreV1().Pods(ns), client.CoreV1().ConfigMaps(ns)

	r.duration("connect", 1, func() {
		inParallel(r.Workers, r.Workers, func(int) {
			must(client.CoreV1().Namespaces().Get(r, ns, metav1.GetOptions{}))
		})
	})
	r.rate("create", r.Workers, r.Pods, func(i int) {
		must(pods.Create(r, podOf(i), metav1.CreateOptions{}))
	})
	r.rate("get", r.Workers, r.Pods*2, func(i int) {
		must(pods.Get(r, podName(i%r.Pods), metav1.GetOptions{}))
	})
	r.duration("list", listRepetitions, func() {
		expectCount("pods", len(must(pods.List(r, metav1.ListOptions{})).Items), r.Pods)
	})
	r.rate("patch", r.Workers, r.Pods, func(i int) {
		must(pods.Patch(r, podName(i), types.StrategicMergePatchType, patch, metav1.PatchOptions{}))
	})
	r.rate("apply", r.Workers, r.Pods, func(i int) {
		applied := coreapply.ConfigMap(fmt.Sprintf("applied-%d", i), ns).WithData(map[string]string{"key": "value"})
		must(maps.Apply(r, applied, metav1.ApplyOptions{FieldManager: "bench", Force: true}))
	})
	r.rate("delete", r.Workers, r.Pods, func(i int) {
		check(pods.Delete(r, podName(i), metav1.DeleteOptions{}))
	})
	watchDeliveries(r, maps)
}
