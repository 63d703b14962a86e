// Package mockube gives each test its own Kubernetes cluster, in milliseconds.
//
//	func TestShop(t *testing.T) {
//		cluster := mockube.Fork(t)
//		cluster.Apply("testdata/shop.yaml")
//		cluster.Wait("deployment/shop", "ready")
//		config, err := clientcmd.BuildConfigFromFlags("", cluster.Kubeconfig)
//		…
//	}
//
// The methods of [Cluster] report errors with t.Fatal, so they must be called from the goroutine running the test.
package mockube

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
)

// Start starts an in-memory cluster and stops it when the test ends. The args are passed to "mockube up" as flags.
func Start(t testing.TB, args ...string) *Cluster {
	t.Helper()
	server, err := start(args)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.stop)
	cluster := newCluster(t, server.access)
	t.Cleanup(cluster.wire.printAssumptions)
	t.Cleanup(cluster.wire.printNotices)
	// Start recording requests. Forks do this automatically.
	cluster.ask(http.MethodPost, "requests/recorded", nil)
	if cluster.DNS == "" {
		cluster.DNS = cluster.dns()
	}
	return cluster
}

// Fork returns an isolated copy of a base cluster shared by the package's tests. The copy stops when the test ends.
func Fork(t testing.TB) *Cluster {
	t.Helper()
	return shared.Fork(t)
}

var shared Origin

// An Origin is a base cluster for tests to fork. It starts on the first call to [Origin.Fork] and stops when the test
// binary exits:
//
//	var shop = mockube.Origin{Manifests: []string{"testdata/shop"}, Args: []string{"--clock", "manual"}}
//
//	func TestShop(t *testing.T) { cluster := shop.Fork(t); … }
type Origin struct {
	// Manifests lists the files and directories to apply before the first fork.
	Manifests []string
	// Args are passed to "mockube up" as flags.
	Args []string

	once   sync.Once
	access access
	err    error
}

// Fork returns an isolated copy of the origin. The copy stops when the test ends.
func (o *Origin) Fork(t testing.TB) *Cluster {
	t.Helper()
	return fork(t, o.connect(t), given("for", "test"))
}

// ForkWithSeed is like [Origin.Fork], but the copy's random choices, such as generated names, follow from the seed.
func (o *Origin) ForkWithSeed(t testing.TB, seed int) *Cluster {
	t.Helper()
	return fork(t, o.connect(t), given("for", "test", "seed", strconv.Itoa(seed)))
}

// connect starts the origin at its first call.
func (o *Origin) connect(t testing.TB) *wire {
	t.Helper()
	o.once.Do(func() { o.access, o.err = o.begin() })
	if o.err != nil {
		t.Fatal(o.err)
	}
	return wireTo(o.access)
}

func (o *Origin) begin() (access, error) {
	// There is no hook for the end of the last test, so mockube exits when it detects that this process has exited.
	server, err := start(o.Args)
	if err != nil || len(o.Manifests) == 0 {
		return server.access, err
	}
	_, err = wireTo(server.access).apply("", o.Manifests)
	return server.access, err
}

// Fork returns an isolated copy of the cluster. The copy stops when the test ends.
func (c *Cluster) Fork(t testing.TB) *Cluster {
	t.Helper()
	return fork(t, c.wire, nil)
}

// ForkWithSeed is like [Cluster.Fork], but the copy's random choices, such as generated names, follow from the seed.
func (c *Cluster) ForkWithSeed(t testing.TB, seed int) *Cluster {
	t.Helper()
	return fork(t, c.wire, given("seed", strconv.Itoa(seed)))
}

func fork(t testing.TB, origin *wire, query url.Values) *Cluster {
	t.Helper()
	made, err := origin.fork(query)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		origin.endFork(made.ID)
		origin.printNotices()
		origin.printAssumptions()
	})
	return newCluster(t, made)
}

func newCluster(t testing.TB, access access) *Cluster {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(access.Kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(environment.lead(t.Name(), file))
	wire := wireTo(access)
	t.Cleanup(wire.close)
	cluster := &Cluster{Kubeconfig: file, URL: access.URL, Token: access.Token, CA: []byte(access.CA), DNS: access.DNS, t: t, wire: wire, report: new(failureReport)}
	t.Cleanup(cluster.reportFailure)
	return cluster
}
