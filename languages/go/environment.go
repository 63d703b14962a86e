package mockube

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// While tests have clusters, KUBECONFIG names theirs: what they start, and the code that they test, must not find the cluster of the user who runs the tests.
// TestMain, clean-ups, and tests that ask for no cluster do not find the user's cluster either.
var environment = surroundings{outside: lookup(), shown: os.Getenv("KUBECONFIG")}

func init() {
	// below "mockube exec" all tests may use the cluster that is there for them
	if _, below := around(); !below {
		environment.leadAway()
	}
}

// Clients go on to another cluster where the file is missing. Below a device they cannot look for one, so they fail, and show the name.
const noCluster = "/dev/null/none-because-no-test-with-a-cluster-runs"

var (
	files = []string{"KUBECONFIG", "KUBE_CONFIG_PATH"}
	// elsewhere come before KUBECONFIG, or stand in for it: in a pod, with Java, Helm and Terraform. cluster/identity/environment.ts has the same.
	elsewhere = []string{
		"KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT", "KUBERNETES_MASTER",
		"HELM_KUBEAPISERVER", "HELM_KUBECONTEXT",
		"KUBE_HOST", "KUBE_CTX", "KUBE_CONFIG_PATHS",
	}
)

type surroundings struct {
	sync.Mutex
	led []*led
	// outside has the variables as they were.
	outside map[string]string
	// shown is what KUBECONFIG is, unless the author of the tests has named another file.
	shown string
	// ours has all that KUBECONFIG has been by us.
	ours map[string]bool
	// away: while no test has a cluster, KUBECONFIG leads nowhere.
	away bool
}

type led struct{ test, kubeconfig string }

func lookup() map[string]string {
	found := map[string]string{}
	for _, name := range slices.Concat(files, elsewhere) {
		if value, ok := os.LookupEnv(name); ok {
			found[name] = value
		}
	}
	return found
}

// lead leads to the cluster of a test, until the function that it returns is called.
func (s *surroundings) lead(test, kubeconfig string) (leave func()) {
	own := &led{test, kubeconfig}
	s.Lock()
	defer s.Unlock()
	s.led = append(s.led, own)
	s.turn()
	return func() {
		s.Lock()
		defer s.Unlock()
		s.led = slices.DeleteFunc(s.led, func(one *led) bool { return one == own })
		s.turn()
	}
}

func (s *surroundings) leadAway() {
	s.Lock()
	defer s.Unlock()
	s.away = true
	s.turn()
}

func (s *surroundings) turn() {
	// The author of the tests has chosen another cluster. A test that unsets the variable, or restores its earlier value, has not.
	if named := os.Getenv("KUBECONFIG"); named != "" && named != s.shown && !s.ours[named] {
		return
	}
	wanted := s.outside
	if len(s.led) > 0 || s.away {
		file := s.file()
		wanted = map[string]string{files[0]: file, files[1]: file}
		if s.ours == nil {
			s.ours = map[string]bool{}
		}
		s.ours[file] = true
	}
	// each at once: other tests may be starting programs
	for _, name := range slices.Concat(files, elsewhere) {
		if value, ok := wanted[name]; ok {
			os.Setenv(name, value)
		} else {
			os.Unsetenv(name)
		}
	}
	s.shown = os.Getenv("KUBECONFIG")
}

// file is that of the last cluster. Tests that run at the same time have one environment: for them it is a file that leads nowhere.
func (s *surroundings) file() string {
	if len(s.led) == 0 {
		return noCluster
	}
	last := s.led[len(s.led)-1]
	for _, other := range s.led {
		if !strings.HasPrefix(last.test+"/", other.test+"/") {
			nowhere := filepath.Join(filepath.Dir(last.kubeconfig), "nowhere")
			// kubectl shows the name of the context; without the file, it fails as well
			_ = os.WriteFile(nowhere, []byte("apiVersion: v1\nkind: Config\ncurrent-context: none-because-several-tests-run-at-the-same-time\n"), 0o600)
			return nowhere
		}
	}
	return last.kubeconfig
}
