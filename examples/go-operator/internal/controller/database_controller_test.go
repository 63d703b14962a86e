package controller

import (
	"os"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	datav2 "mockube/go-operator/api/v2"
)

var _ = Describe("A Database", func() {
	var db *datav2.Database
	var set *appsv1.StatefulSet

	// get rereads an object, and reports an error if it is gone.
	get := func(object client.Object) error {
		return k8sClient.Get(ctx, client.ObjectKeyFromObject(object), object)
	}

	// podsOf writes the status in place of the StatefulSet controller, which envtest does not run.
	podsOf := func(set *appsv1.StatefulSet, pods int32) {
		GinkgoHelper()
		Expect(get(set)).To(Succeed())
		set.Status = appsv1.StatefulSetStatus{ObservedGeneration: set.Generation, Replicas: pods, ReadyReplicas: pods}
		Expect(k8sClient.Status().Update(ctx, set)).To(Succeed())
	}

	BeforeEach(func() {
		db = &datav2.Database{
			ObjectMeta: metav1.ObjectMeta{GenerateName: "orders-", Namespace: "default"},
			Spec:       datav2.DatabaseSpec{Version: 5, Replicas: new(int32(3)), Volume: datav2.Volume{Size: resource.MustParse("10Gi"), StorageClassName: new("gp2")}},
		}
		Expect(k8sClient.Create(ctx, db)).To(Succeed())
		set = &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: db.Name, Namespace: db.Namespace}}
		Eventually(get).WithArguments(set).Should(Succeed())
	})

	It("becomes a StatefulSet with a headless Service, which belong to it", func() {
		Expect(set.Spec.Replicas).To(HaveValue(BeEquivalentTo(3)))
		Expect(set.Spec.Template.Spec.Containers[0].Image).To(Equal("cassandra:5"))
		Expect(set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName).To(HaveValue(Equal("gp2")))
		service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: set.Spec.ServiceName, Namespace: db.Namespace}}
		Expect(get(service)).To(Succeed())
		Expect(service.Spec.ClusterIP).To(Equal("None"))
		for _, child := range []client.Object{set, service} {
			Expect(metav1.IsControlledBy(child, db)).To(BeTrue())
		}
	})

	It("says when all its pods are ready", func() {
		ready := func() string {
			Expect(get(db)).To(Succeed())
			if c := meta.FindStatusCondition(db.Status.Conditions, "Ready"); c != nil {
				return string(c.Status) + ": " + c.Message
			}
			return ""
		}
		Eventually(ready).Should(Equal("False: 0 of 3 pods are ready"))
		podsOf(set, 2)
		Eventually(ready).Should(Equal("False: 2 of 3 pods are ready"))
		podsOf(set, 3)
		Eventually(ready).Should(Equal("True: 3 of 3 pods are ready"))
	})

	It("can be scaled like a Deployment", func() {
		scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: 5}}
		Expect(k8sClient.SubResource("scale").Update(ctx, db, client.WithSubResourceBody(scale))).To(Succeed())
		Eventually(func() *int32 { Expect(get(set)).To(Succeed()); return set.Spec.Replicas }).Should(HaveValue(BeEquivalentTo(5)))
	})

	It("grows the volumes that its pods have", func() {
		class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "gp2"}, Provisioner: "ebs.csi.aws.com", AllowVolumeExpansion: new(true)}
		Expect(k8sClient.Create(ctx, class)).To(Succeed())
		template := set.Spec.VolumeClaimTemplates[0]
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-" + db.Name + "-0", Namespace: db.Namespace, Labels: labels(db)}, Spec: template.Spec}
		claim.Spec.VolumeName = "pv-0"
		Expect(k8sClient.Create(ctx, claim)).To(Succeed())
		claim.Status.Phase = corev1.ClaimBound
		Expect(k8sClient.Status().Update(ctx, claim)).To(Succeed())

		Expect(get(db)).To(Succeed())
		patch := client.MergeFrom(db.DeepCopy())
		db.Spec.Volume.Size = resource.MustParse("20Gi")
		Expect(k8sClient.Patch(ctx, db, patch)).To(Succeed())
		Eventually(func() string {
			Expect(get(claim)).To(Succeed())
			return claim.Spec.Resources.Requests.Storage().String()
		}).Should(Equal("20Gi"))
	})

	It("goes after its pods have ended, the last one first", func() {
		podsOf(set, 3)
		Expect(k8sClient.Delete(ctx, db)).To(Succeed())
		Eventually(func() *int32 { Expect(get(set)).To(Succeed()); return set.Spec.Replicas }).Should(HaveValue(BeZero()))
		podsOf(set, 1)
		Consistently(get, "300ms").WithArguments(db).Should(Succeed())
		podsOf(set, 0)
		Eventually(get).WithArguments(db).Should(MatchError(apierrors.IsNotFound, "is not found"))
		// envtest's real binaries have no garbage collector. mockube has one that can be enabled.
		if strings.Contains(os.Getenv("MOCKUBE_CONTROLLERS"), "gc") {
			Eventually(get).WithArguments(set).Should(MatchError(apierrors.IsNotFound, "is not found"))
		}
	})
})
