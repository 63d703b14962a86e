package v1

import (
	"sigs.k8s.io/controller-runtime/pkg/conversion"

	v2 "mockube/go-operator/api/v2"
)

// ConvertTo converts this Database to the hub version, v2.
func (db *Database) ConvertTo(hub conversion.Hub) error {
	to := hub.(*v2.Database)
	to.ObjectMeta = db.ObjectMeta
	to.Spec = v2.DatabaseSpec{
		Version:  db.Spec.Version,
		Replicas: db.Spec.Replicas,
		Volume:   v2.Volume{Size: db.Spec.Storage, StorageClassName: db.Spec.StorageClassName},
	}
	to.Status = v2.DatabaseStatus(db.Status)
	return nil
}

// ConvertFrom converts a Database from the hub version, v2.
func (db *Database) ConvertFrom(hub conversion.Hub) error {
	from := hub.(*v2.Database)
	db.ObjectMeta = from.ObjectMeta
	db.Spec = DatabaseSpec{
		Version:          from.Spec.Version,
		Replicas:         from.Spec.Replicas,
		Storage:          from.Spec.Volume.Size,
		StorageClassName: from.Spec.Volume.StorageClassName,
	}
	db.Status = DatabaseStatus(from.Status)
	return nil
}
