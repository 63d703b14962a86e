package main

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/informers"
)

const writers = 200

// informedResources has the 30 resources that the controller watches, by group. All are in version v1.
var informedResources = map[string]string{
	"": "pods services configmaps secrets serviceaccounts persistentvolumeclaims persistentvolumes nodes limitranges " +
		"resourcequotas replicationcontrollers podtemplates",
	"apps":                      "deployments replicasets statefulsets daemonsets controllerrevisions",
	"batch":                     "jobs cronjobs",
	"coordination.k8s.io":       "leases",
	"discovery.k8s.io":          "endpointslices",
	"networking.k8s.io":         "ingresses networkpolicies",
	"policy":                    "poddisruptionbudgets",
	"rbac.authorization.k8s.io": "roles rolebindings clusterroles clusterrolebindings",
	"scheduling.k8s.io":         "priorityclasses",
	"storage.k8s.io":            "storageclasses",
}

// controllers measures the start of a controller's informers, and many concurrent writers. Both include connecting.
func controllers(r *Run) {
	client := r.newClient()
	ns := r.newNamespace(client)
	inParallel(r.Workers, r.Pods, func(i int) {
		must(client.CoreV1().Pods(ns).Create(r, podOf(i), metav1.CreateOptions{}))
	})

	factory := informers.NewSharedInformerFactoryWithOptions(r.newClient(), 0, informers.WithNamespace(ns))
	for group, resources := range informedResources {
		for resource := range strings.FieldsSeq(resources) {
			must(factory.ForResource(schema.GroupVersionResource{Group: group, Version: "v1", Resource: resource}))
		}
	}
	ctx, stop := context.WithCancel(r)
	r.duration("informers", 1, func() {
		factory.StartWithContext(ctx)
		check(factory.WaitForCacheSyncWithContext(ctx).AsError())
	})
	stop()
	factory.Shutdown()

	maps := r.newClient().CoreV1().ConfigMaps(ns)
	r.rate("writers", writers, r.Pods*4, func(i int) {
		must(maps.Create(r, configMapOf(fmt.Sprintf("written-%d", i)), metav1.CreateOptions{}))
	})
}
