// Example tests that use client-go. Each test has its own cluster.
package example

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/retry"
	"mockube"
)

var origin = mockube.Origin{Manifests: []string{"testdata/shop.yaml"}}

func clientOf(t *testing.T, cluster *mockube.Cluster) kubernetes.Interface {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", cluster.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	return kubernetes.NewForConfigOrDie(config)
}

func TestTheShopScales(t *testing.T) {
	t.Parallel()
	cluster := origin.Fork(t)
	deployments := clientOf(t, cluster).AppsV1().Deployments("default")
	// Controllers may update the object concurrently.
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		scale, err := deployments.GetScale(t.Context(), "shop", metav1.GetOptions{})
		if err != nil {
			return err
		}
		scale.Spec.Replicas = 3
		_, err = deployments.UpdateScale(t.Context(), "shop", scale, metav1.UpdateOptions{})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	cluster.Wait("deployment/shop", "ready")
	shop, err := deployments.Get(t.Context(), "shop", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if shop.Status.ReadyReplicas != 3 {
		t.Errorf("%d replicas are ready, not 3", shop.Status.ReadyReplicas)
	}
}

// paint stands in for operator code: it retries its update after a conflict.
func paint(ctx context.Context, client kubernetes.Interface, color string) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		settings, err := client.CoreV1().ConfigMaps("default").Get(ctx, "settings", metav1.GetOptions{})
		if err != nil {
			return err
		}
		settings.Data = map[string]string{"color": color}
		_, err = client.CoreV1().ConfigMaps("default").Update(ctx, settings, metav1.UpdateOptions{})
		return err
	})
}

func TestPaintSurvivesConflicts(t *testing.T) {
	t.Parallel()
	cluster := origin.Fork(t)
	client := clientOf(t, cluster)
	cluster.Fault(mockube.FaultOptions{Verb: "update", Resource: "configmaps", Error: 409, Times: 2})
	if err := paint(t.Context(), client, "red"); err != nil {
		t.Fatal(err)
	}
	if updates := cluster.Requests(mockube.Selection{Verb: "update", Resource: "configmaps"}); len(updates) != 3 {
		t.Errorf("it was updated %d times, not 3", len(updates))
	}
}

func TestPaintGivesUpWhenTheSettingsAreGone(t *testing.T) {
	t.Parallel()
	client := clientOf(t, origin.Fork(t))
	if err := client.CoreV1().ConfigMaps("default").Delete(t.Context(), "settings", metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := paint(t.Context(), client, "red"); !apierrors.IsNotFound(err) {
		t.Errorf("got %v, want NotFound", err)
	}
}

func TestAWatchSeesThePodRun(t *testing.T) {
	t.Parallel()
	cluster := origin.Fork(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	pods, err := clientOf(t, cluster).CoreV1().Pods("default").Watch(ctx, metav1.ListOptions{LabelSelector: "app=night"})
	if err != nil {
		t.Fatal(err)
	}
	defer pods.Stop()
	cluster.Apply("apiVersion: v1\nkind: Pod\nmetadata: { name: night, labels: { app: night } }\nspec: { containers: [{ name: main, image: nginx }] }")
	for event := range pods.ResultChan() {
		if event.Object.(*corev1.Pod).Status.Phase == corev1.PodRunning {
			return
		}
	}
	t.Error("the pod never ran")
}
