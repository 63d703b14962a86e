package v2

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	datav1 "mockube/go-operator/api/v1"
	datav2 "mockube/go-operator/api/v2"
)

var _ = Describe("A Database", func() {
	var db *datav2.Database

	BeforeEach(func() {
		db = &datav2.Database{
			ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: "default"},
			Spec:       datav2.DatabaseSpec{Replicas: new(int32(3)), Volume: datav2.Volume{Size: resource.MustParse("10Gi")}},
		}
		DeferCleanup(func() { Expect(client.IgnoreNotFound(k8sClient.Delete(ctx, db))).To(Succeed()) })
		warnings = nil
	})

	It("gets what it leaves out: from the definition, and from the cluster", func() {
		Expect(k8sClient.Create(ctx, db)).To(Succeed())
		Expect(db.Spec.Version).To(BeEquivalentTo(5))
		Expect(db.Spec.Volume.StorageClassName).To(HaveValue(Equal("gp2")))
	})

	It("is rejected if its storage class does not exist", func() {
		db.Spec.Volume.StorageClassName = new("gp9")
		Expect(k8sClient.Create(ctx, db)).To(MatchError(`admission webhook "vdatabase-v2.kb.io" denied the request: ` +
			`Database.data.example.com "orders" is invalid: spec.volume.storageClassName: Not found: "gp9"`))
	})

	It("is warned that volumes stay", func() {
		Expect(k8sClient.Create(ctx, db)).To(Succeed())
		db.Spec.Replicas = new(int32(1))
		Expect(k8sClient.Update(ctx, db)).To(Succeed())
		Expect(warnings).To(ConsistOf(
			"the volume of pod orders-1 stays: persistentvolumeclaim/data-orders-1",
			"the volume of pod orders-2 stays: persistentvolumeclaim/data-orders-2",
		))
	})

	DescribeTable("cannot change in every way", func(class string, change func(*datav2.DatabaseSpec), message string) {
		db.Spec.Volume.StorageClassName = &class
		Expect(k8sClient.Create(ctx, db)).To(Succeed())
		change(&db.Spec)
		if message == "" {
			Expect(k8sClient.Update(ctx, db)).To(Succeed())
		} else {
			Expect(k8sClient.Update(ctx, db)).To(MatchError(HaveSuffix(`Database.data.example.com "orders" is invalid: ` + message)))
		}
	},
		Entry("a newer version", "gp2", func(s *datav2.DatabaseSpec) { s.Version = 6 }, ""),
		Entry("an older version", "gp2", func(s *datav2.DatabaseSpec) { s.Version = 4 },
			"spec.version: Invalid value: 4: data of a newer version cannot be read by an older one"),
		Entry("more space", "gp2", func(s *datav2.DatabaseSpec) { s.Volume.Size = resource.MustParse("20Gi") }, ""),
		Entry("more space where volumes cannot grow", "local", func(s *datav2.DatabaseSpec) { s.Volume.Size = resource.MustParse("20Gi") },
			`spec.volume.size: Forbidden: volumes of the storage class "local" cannot grow`),
		Entry("less space", "gp2", func(s *datav2.DatabaseSpec) { s.Volume.Size = resource.MustParse("9Gi") },
			`spec.volume.size: Invalid value: "9Gi": volumes cannot shrink`),
		Entry("another storage class", "gp2", func(s *datav2.DatabaseSpec) { s.Volume.StorageClassName = new("local") },
			`spec.volume.storageClassName: Invalid value: "local": data cannot move to another storage class`),
	)

	It("can be written and read in v1", func() {
		old := &datav1.Database{
			ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: "default"},
			Spec:       datav1.DatabaseSpec{Version: 4, Storage: resource.MustParse("5Gi")},
		}
		Expect(k8sClient.Create(ctx, old)).To(Succeed())
		Expect(old.Spec.StorageClassName).To(HaveValue(Equal("gp2")), "the webhooks for v2 are asked about v1 too")

		Expect(k8sClient.Get(ctx, client.ObjectKeyFromObject(db), db)).To(Succeed())
		Expect(db.Spec.Volume.Size.String()).To(Equal("5Gi"))
		db.Spec.Volume.Size = resource.MustParse("6Gi")
		Expect(k8sClient.Update(ctx, db)).To(Succeed())

		Expect(k8sClient.Get(ctx, client.ObjectKeyFromObject(old), old)).To(Succeed())
		Expect(old.Spec.Storage.String()).To(Equal("6Gi"))
		old.Spec.Storage = resource.MustParse("5Gi")
		Expect(k8sClient.Update(ctx, old)).To(MatchError(ContainSubstring(`spec.storage: Invalid value: "5Gi": volumes cannot shrink`)))
	})
})
