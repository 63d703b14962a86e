package main

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"mockube/go-operator/internal/testenv"
)

func TestOneOperatorWorksAndTheNextOneTakesOver(t *testing.T) {
	g := NewWithT(t)
	ctrl.SetLogger(zap.New(zap.WriteTo(t.Output())))
	t.Setenv("ENABLE_WEBHOOKS", "false")
	testEnv := &envtest.Environment{CRDDirectoryPaths: []string{filepath.Join("..", "config", "crd", "bases")}, ErrorIfCRDPathMissing: true}
	_, err := testEnv.Start()
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { g.Expect(testEnv.Stop()).To(Succeed()) }()
	operator, err := testenv.Operator(testEnv, filepath.Join("..", "config", "rbac"))
	g.Expect(err).NotTo(HaveOccurred())

	start := func() (elected <-chan struct{}, stop func()) {
		mgr, err := newManager(operator, ctrl.Options{
			LeaderElection:          true,
			LeaderElectionNamespace: "databases-system",
			RetryPeriod:             new(100 * time.Millisecond),
			Controller:              config.Controller{SkipNameValidation: new(true)}, // two operators in one process
			Metrics:                 metrics.Options{BindAddress: "0"},
		})
		g.Expect(err).NotTo(HaveOccurred())
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- mgr.Start(ctx) }()
		return mgr.Elected(), func() { cancel(); g.Expect(<-ended).To(Succeed()) }
	}
	first, stopFirst := start()
	g.Eventually(first, "5s").Should(BeClosed())
	second, stopSecond := start()
	g.Consistently(second, "500ms").ShouldNot(BeClosed())
	stopFirst()
	g.Eventually(second, "5s").Should(BeClosed())
	stopSecond()
}
