// Package v2 has the defaulting and validation of Databases that depend on other objects. The CRD has the remaining rules.
// Requests in v1 come here too: the API server converts them first.
package v2

import (
	"context"
	"fmt"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	datav2 "mockube/go-operator/api/v2"
)

// +kubebuilder:webhook:path=/mutate-data-example-com-v2-database,mutating=true,failurePolicy=fail,sideEffects=None,groups=data.example.com,resources=databases,verbs=create;update,versions=v2,name=mdatabase-v2.kb.io,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-data-example-com-v2-database,mutating=false,failurePolicy=fail,sideEffects=None,groups=data.example.com,resources=databases,verbs=create;update,versions=v2,name=vdatabase-v2.kb.io,admissionReviewVersions=v1
// +kubebuilder:rbac:groups=storage.k8s.io,resources=storageclasses,verbs=get;list

// DatabaseWebhook reads StorageClasses without a cache, so that it sees a new class immediately.
type DatabaseWebhook struct{ client.Reader }

func SetupDatabaseWebhookWithManager(mgr ctrl.Manager) error {
	hook := DatabaseWebhook{mgr.GetAPIReader()}
	return ctrl.NewWebhookManagedBy(mgr, &datav2.Database{}).WithDefaulter(hook).WithValidator(hook).Complete()
}

// Default pins the default StorageClass, because the default may change before the next pod gets its volume.
func (h DatabaseWebhook) Default(ctx context.Context, db *datav2.Database) error {
	if db.Spec.Volume.StorageClassName != nil {
		return nil
	}
	classes := &storagev1.StorageClassList{}
	if err := h.List(ctx, classes); err != nil {
		return err
	}
	for _, class := range classes.Items {
		if class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" {
			db.Spec.Volume.StorageClassName = &class.Name
		}
	}
	return nil
}

func (h DatabaseWebhook) ValidateCreate(ctx context.Context, db *datav2.Database) (admission.Warnings, error) {
	_, err := h.storageClass(ctx, db)
	return nil, err
}

func (h DatabaseWebhook) ValidateUpdate(ctx context.Context, old, db *datav2.Database) (admission.Warnings, error) {
	if db.Spec.Volume.Size.Cmp(old.Spec.Volume.Size) > 0 {
		class, err := h.storageClass(ctx, db)
		if err != nil {
			return nil, err
		}
		if !ptr.Deref(class.AllowVolumeExpansion, false) {
			return nil, invalid(db, field.Forbidden(field.NewPath("spec", "volume", "size"), fmt.Sprintf("volumes of the storage class %q cannot grow", class.Name)))
		}
	}
	var warnings admission.Warnings
	for ordinal := ptr.Deref(db.Spec.Replicas, 1); ordinal < ptr.Deref(old.Spec.Replicas, 1); ordinal++ {
		warnings = append(warnings, fmt.Sprintf("the volume of pod %s-%d stays: persistentvolumeclaim/data-%[1]s-%[2]d", db.Name, ordinal))
	}
	return warnings, nil
}

func (DatabaseWebhook) ValidateDelete(context.Context, *datav2.Database) (admission.Warnings, error) {
	return nil, nil // not asked
}

func (h DatabaseWebhook) storageClass(ctx context.Context, db *datav2.Database) (*storagev1.StorageClass, error) {
	path := field.NewPath("spec", "volume", "storageClassName")
	if db.Spec.Volume.StorageClassName == nil {
		return nil, invalid(db, field.Required(path, "the cluster has no default storage class"))
	}
	class := &storagev1.StorageClass{}
	err := h.Get(ctx, client.ObjectKey{Name: *db.Spec.Volume.StorageClassName}, class)
	if apierrors.IsNotFound(err) {
		err = invalid(db, field.NotFound(path, *db.Spec.Volume.StorageClassName))
	}
	return class, err
}

func invalid(db *datav2.Database, err *field.Error) error {
	return apierrors.NewInvalid(datav2.GroupVersion.WithKind("Database").GroupKind(), db.Name, field.ErrorList{err})
}
