// The operator, which reconciles the Databases of a cluster.
package main

import (
	"flag"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	datav1 "mockube/go-operator/api/v1"
	datav2 "mockube/go-operator/api/v2"
	"mockube/go-operator/internal/controller"
	webhookv2 "mockube/go-operator/internal/webhook/v2"
)

func main() {
	var options ctrl.Options
	var hooks webhook.Options
	flag.BoolVar(&options.LeaderElection, "leader-elect", false, "Of several operators, only one works at a time.")
	flag.StringVar(&options.LeaderElectionNamespace, "leader-elect-namespace", "", "Where the Lease is. Needed outside a cluster.")
	flag.StringVar(&options.HealthProbeBindAddress, "health-probe-bind-address", ":8081", "Where /healthz and /readyz answer.")
	flag.StringVar(&options.Metrics.BindAddress, "metrics-bind-address", "0", "Where the metrics are; 0 for nowhere.")
	flag.StringVar(&hooks.Host, "webhook-host", "", "The address that the webhooks listen on.")
	flag.IntVar(&hooks.Port, "webhook-port", 9443, "The port that the webhooks listen on.")
	flag.StringVar(&hooks.CertDir, "webhook-cert-path", "", "The folder with tls.crt and tls.key of the webhooks.")
	flag.Parse()
	ctrl.SetLogger(zap.New())

	options.WebhookServer = webhook.NewServer(hooks)
	mgr, err := newManager(ctrl.GetConfigOrDie(), options)
	if err == nil {
		err = mgr.Start(ctrl.SetupSignalHandler())
	}
	if err != nil {
		ctrl.Log.Error(err, "The operator ends")
		os.Exit(1)
	}
}

// newManager creates the manager with the controller and the webhooks.
func newManager(config *rest.Config, options ctrl.Options) (ctrl.Manager, error) {
	options.Scheme = runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, datav1.AddToScheme, datav2.AddToScheme} {
		if err := add(options.Scheme); err != nil {
			return nil, err
		}
	}
	options.Metrics.SecureServing = true
	options.Metrics.FilterProvider = filters.WithAuthenticationAndAuthorization
	options.LeaderElectionID = "databases.data.example.com"
	options.LeaderElectionReleaseOnCancel = true // the next one need not wait: this program ends with its manager
	mgr, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, err
	}
	if err := (&controller.DatabaseReconciler{Client: mgr.GetClient(), Scheme: mgr.GetScheme()}).SetupWithManager(mgr); err != nil {
		return nil, err
	}
	ready := healthz.Ping
	if os.Getenv("ENABLE_WEBHOOKS") != "false" {
		if err := webhookv2.SetupDatabaseWebhookWithManager(mgr); err != nil {
			return nil, err
		}
		ready = mgr.GetWebhookServer().StartedChecker()
	}
	if err := mgr.AddHealthzCheck("healthz", healthz.Ping); err != nil {
		return nil, err
	}
	return mgr, mgr.AddReadyzCheck("readyz", ready)
}
