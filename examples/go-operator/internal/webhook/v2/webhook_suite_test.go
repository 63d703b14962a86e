package v2

import (
	"context"
	"crypto/tls"
	"net"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	datav1 "mockube/go-operator/api/v1"
	datav2 "mockube/go-operator/api/v2"
	"mockube/go-operator/internal/testenv"
)

var (
	ctx       context.Context
	k8sClient client.Client
	warnings  heard
)

// heard keeps the warnings of the API server.
type heard []string

func (h *heard) HandleWarningHeader(_ int, _, text string) { *h = append(*h, text) }

func TestWebhooks(t *testing.T) {
	RegisterFailHandler(Fail)
	SetDefaultEventuallyTimeout(10 * time.Second)
	RunSpecs(t, "Webhook Suite")
}

var _ = BeforeSuite(func() {
	ctrl.SetLogger(zap.New(zap.WriteTo(GinkgoWriter), zap.UseDevMode(true)))
	var cancel context.CancelFunc
	ctx, cancel = context.WithCancel(context.Background())
	config := filepath.Join("..", "..", "..", "config")

	// envtest detects from the scheme that Databases are convertible, and adds the conversion webhook to the CRD.
	Expect(datav1.AddToScheme(scheme.Scheme)).To(Succeed())
	Expect(datav2.AddToScheme(scheme.Scheme)).To(Succeed())
	testEnv := &envtest.Environment{
		CRDInstallOptions:     envtest.CRDInstallOptions{Scheme: scheme.Scheme, Paths: []string{filepath.Join(config, "crd", "bases")}, ErrorIfPathMissing: true},
		WebhookInstallOptions: envtest.WebhookInstallOptions{Paths: []string{filepath.Join(config, "webhook")}},
	}
	cfg, err := testEnv.Start()
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(testEnv.Stop)
	DeferCleanup(cancel)

	cfg.WarningHandler = &warnings
	k8sClient, err = client.New(cfg, client.Options{Scheme: scheme.Scheme})
	Expect(err).NotTo(HaveOccurred())
	for name, grows := range map[string]bool{"gp2": true, "local": false} {
		class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: name + ".example.com", AllowVolumeExpansion: new(grows)}
		if grows {
			class.Annotations = map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
		}
		Expect(k8sClient.Create(ctx, class)).To(Succeed())
	}

	at := testEnv.WebhookInstallOptions
	operator, err := testenv.Operator(testEnv, filepath.Join(config, "rbac"))
	Expect(err).NotTo(HaveOccurred())
	mgr, err := ctrl.NewManager(operator, ctrl.Options{
		Scheme:        scheme.Scheme,
		Metrics:       metrics.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{Host: at.LocalServingHost, Port: at.LocalServingPort, CertDir: at.LocalServingCertDir}),
	})
	Expect(err).NotTo(HaveOccurred())
	Expect(SetupDatabaseWebhookWithManager(mgr)).To(Succeed())
	go func() {
		defer GinkgoRecover()
		Expect(mgr.Start(ctx)).To(Succeed())
	}()
	Eventually(func() error {
		conn, err := tls.Dial("tcp", net.JoinHostPort(at.LocalServingHost, strconv.Itoa(at.LocalServingPort)), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			return err
		}
		return conn.Close()
	}).Should(Succeed())
})
