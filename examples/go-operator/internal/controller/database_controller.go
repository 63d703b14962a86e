// Package controller reconciles each Database into a StatefulSet and a headless Service.
package controller

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	datav2 "mockube/go-operator/api/v2"
)

// Finalizer keeps a deleted Database until its pods have ended.
const Finalizer = "data.example.com/pods"

var cqlPort = intstr.FromInt32(9042)

type DatabaseReconciler struct {
	client.Client
	Scheme *runtime.Scheme
}

// +kubebuilder:rbac:groups=data.example.com,resources=databases,verbs=get;list;watch;update
// +kubebuilder:rbac:groups=data.example.com,resources=databases/status,verbs=patch
// +kubebuilder:rbac:groups=data.example.com,resources=databases/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;update
// +kubebuilder:rbac:groups="",resources=services,verbs=get;list;watch;create;update
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;update

func (r *DatabaseReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	db := &datav2.Database{}
	if err := r.Get(ctx, req.NamespacedName, db); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !db.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.shutDown(ctx, db)
	}
	if controllerutil.AddFinalizer(db, Finalizer) {
		return ctrl.Result{}, r.Update(ctx, db) // the change brings us here again
	}
	if err := r.applyService(ctx, db); err != nil {
		return ctrl.Result{}, err
	}
	set, err := r.applyStatefulSet(ctx, db)
	if err != nil {
		return ctrl.Result{}, err
	}
	if err := r.growVolumes(ctx, db); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{}, r.report(ctx, db, set)
}

// shutDown scales the StatefulSet to zero before the Database is deleted, so that pods stop in reverse order and the seed
// stops last. Deleting the StatefulSet would stop them in any order.
func (r *DatabaseReconciler) shutDown(ctx context.Context, db *datav2.Database) error {
	set := &appsv1.StatefulSet{}
	err := r.Get(ctx, client.ObjectKeyFromObject(db), set)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return err
	case err == nil && ptr.Deref(set.Spec.Replicas, 1) > 0:
		set.Spec.Replicas = new(int32(0))
		return r.Update(ctx, set)
	case err == nil && (set.Status.Replicas > 0 || set.Status.ObservedGeneration < set.Generation):
		return nil // its next change brings us here again
	}
	if !controllerutil.RemoveFinalizer(db, Finalizer) {
		return nil
	}
	return client.IgnoreNotFound(r.Update(ctx, db))
}

// applyService applies the Service that gives each pod a DNS name, such as orders-0.orders. The seed needs its name before it is ready.
func (r *DatabaseReconciler) applyService(ctx context.Context, db *datav2.Database) error {
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: db.Name, Namespace: db.Namespace}}
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, service, func() error {
		service.Spec.ClusterIP = corev1.ClusterIPNone
		service.Spec.PublishNotReadyAddresses = true
		service.Spec.Selector = labels(db)
		service.Spec.Ports = []corev1.ServicePort{{Name: "cql", Port: cqlPort.IntVal, Protocol: corev1.ProtocolTCP, TargetPort: cqlPort}}
		return controllerutil.SetControllerReference(db, service, r.Scheme)
	})
	return err
}

func (r *DatabaseReconciler) applyStatefulSet(ctx context.Context, db *datav2.Database) (*appsv1.StatefulSet, error) {
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: db.Name, Namespace: db.Namespace}}
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, set, func() error {
		if set.CreationTimestamp.IsZero() {
			set.Spec = newStatefulSet(db)
		}
		set.Spec.Replicas = db.Spec.Replicas
		set.Spec.Template.Spec.Containers[0].Image = fmt.Sprintf("cassandra:%d", db.Spec.Version)
		return controllerutil.SetControllerReference(db, set, r.Scheme)
	})
	return set, err
}

// newStatefulSet sets the fields that never change. A pod is ready when it has joined, and only then does the next one start.
func newStatefulSet(db *datav2.Database) appsv1.StatefulSetSpec {
	return appsv1.StatefulSetSpec{
		ServiceName: db.Name,
		Selector:    &metav1.LabelSelector{MatchLabels: labels(db)},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels(db)},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{
				Name: "cassandra",
				Env: []corev1.EnvVar{
					{Name: "CASSANDRA_CLUSTER_NAME", Value: db.Name},
					{Name: "CASSANDRA_SEEDS", Value: fmt.Sprintf("%s-0.%[1]s", db.Name)},
				},
				ReadinessProbe: &corev1.Probe{ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: cqlPort}}},
				VolumeMounts:   []corev1.VolumeMount{{Name: "data", MountPath: "/var/lib/cassandra"}},
			}}},
		},
		VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{
			ObjectMeta: metav1.ObjectMeta{Name: "data"},
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				StorageClassName: db.Spec.Volume.StorageClassName,
				Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: db.Spec.Volume.Size}},
			},
		}},
	}
}

// growVolumes expands claims that are smaller than the Database requests, because a StatefulSet's claim templates are immutable.
func (r *DatabaseReconciler) growVolumes(ctx context.Context, db *datav2.Database) error {
	claims := &corev1.PersistentVolumeClaimList{}
	if err := r.List(ctx, claims, client.InNamespace(db.Namespace), client.MatchingLabels(labels(db))); err != nil {
		return err
	}
	for _, claim := range claims.Items {
		if claim.Status.Phase != corev1.ClaimBound || claim.Spec.Resources.Requests.Storage().Cmp(db.Spec.Volume.Size) >= 0 {
			continue
		}
		claim.Spec.Resources.Requests[corev1.ResourceStorage] = db.Spec.Volume.Size
		if err := r.Update(ctx, &claim); err != nil {
			return err
		}
	}
	return nil
}

func (r *DatabaseReconciler) report(ctx context.Context, db *datav2.Database, set *appsv1.StatefulSet) error {
	before := db.DeepCopy()
	wanted := ptr.Deref(db.Spec.Replicas, 1)
	db.Status.ReadyReplicas = set.Status.ReadyReplicas
	ready := metav1.Condition{
		Type:               "Ready",
		Status:             metav1.ConditionFalse,
		Reason:             "PodsMissing",
		Message:            fmt.Sprintf("%d of %d pods are ready", set.Status.ReadyReplicas, wanted),
		ObservedGeneration: db.Generation,
	}
	if set.Status.ReadyReplicas == wanted {
		ready.Status, ready.Reason = metav1.ConditionTrue, "PodsReady"
	}
	meta.SetStatusCondition(&db.Status.Conditions, ready)
	if equality.Semantic.DeepEqual(before.Status, db.Status) {
		return nil
	}
	return r.Status().Patch(ctx, db, client.MergeFrom(before))
}

func labels(db *datav2.Database) map[string]string {
	return map[string]string{"app.kubernetes.io/name": "database", "app.kubernetes.io/instance": db.Name}
}

func (r *DatabaseReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&datav2.Database{}).
		Owns(&appsv1.StatefulSet{}).
		Owns(&corev1.Service{}).
		Complete(r)
}
