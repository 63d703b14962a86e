package mockube

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	defaultStartWithin = 30 * time.Second
	stopWithin         = 10 * time.Second
	look               = 5 * time.Millisecond

	help = `Install it in one of these ways:
  - unpack mockube's archive, and put its bin folder on your PATH
  - run "npm link" in a clone of mockube: this puts it on your PATH
  - install the npm package mockube in this project: it is then found in node_modules
  - name the command, for example MOCKUBE_COMMAND="node /path/to/mockube/dist/cli/main.js"`
)

// A server is a running mockube instance.
type server struct {
	access access
	stop   func()
}

// start starts mockube. Under "mockube exec", it forks the existing cluster instead, unless there are args.
func start(args []string) (server, error) {
	if outer, ok := around(); ok && len(args) == 0 {
		origin := wireTo(outer)
		made, err := origin.fork(nil)
		return server{made, func() { origin.endFork(made.ID); origin.close() }}, err
	}
	startWithin, err := startTimeout()
	if err != nil {
		return server{}, err
	}
	command, err := findCommand()
	if err != nil {
		return server{}, err
	}
	folder, err := os.MkdirTemp("", "mockube-")
	if err != nil {
		return server{}, err
	}
	// The kubeconfig has been read by the time this function returns, and nothing would remove it later.
	defer os.RemoveAll(folder)
	file := filepath.Join(folder, "kubeconfig")
	words := append(command[1:], "up", "--memory", "--port", "0", "--dns-port", "0", "--page-port", "0", "--pace", "instant", "--end-with-parent", "--kubeconfig", file)
	process := exec.Command(command[0], append(words, args...)...)
	// mockube then leaves Ctrl-C to this process, and ends with it.
	// Reading the variable by name keeps "go test" from answering a replay with a cached result.
	replay := "MOCKUBE_REPLAY=" + os.Getenv("MOCKUBE_REPLAY")
	process.Env = append(os.Environ(), replay, fmt.Sprintf("MOCKUBE_RUNNER_PID=%d", os.Getpid()))
	said := &output{}
	process.Stdout, process.Stderr = said, said
	if err := process.Start(); err != nil {
		return server{}, fmt.Errorf("mockube did not start: %w", err)
	}
	ended := make(chan struct{})
	go func() { _ = process.Wait(); close(ended) }()
	stop := func() {
		// Windows has no SIGTERM. The cluster is in memory, so it has nothing to save.
		if process.Process.Signal(syscall.SIGTERM) != nil {
			_ = process.Process.Kill()
		}
		select {
		case <-ended:
		case <-time.After(stopWithin):
			_ = process.Process.Kill()
		}
	}
	for deadline := time.Now().Add(startWithin); time.Now().Before(deadline); {
		// The file is written atomically once the cluster is ready.
		if text, err := os.ReadFile(file); err == nil {
			access, err := readKubeconfig(string(text))
			if err == nil && access.Token == "" {
				access.Token, err = fetchToken(access)
			}
			started := wireTo(access)
			defer started.close()
			started.printNotices()
			return server{access, stop}, err
		}
		select {
		case <-ended:
			return server{}, fmt.Errorf("mockube did not start. Its output:\n%s", said)
		case <-time.After(look):
		}
	}
	stop()
	return server{}, fmt.Errorf("mockube did not start within %s. To raise the timeout, set MOCKUBE_START_TIMEOUT_MS. Its output:\n%s", startWithin, said)
}

// startTimeout returns how long mockube may take to start.
func startTimeout() (time.Duration, error) {
	value := os.Getenv("MOCKUBE_START_TIMEOUT_MS")
	if value == "" {
		return defaultStartWithin, nil
	}
	ms, err := strconv.ParseUint(value, 10, 31)
	if err != nil {
		return 0, fmt.Errorf("MOCKUBE_START_TIMEOUT_MS must be a number of milliseconds, but is %q", value)
	}
	return time.Duration(ms) * time.Millisecond, nil
}

// fetchToken gets the token of a cluster from a fork, which shares it with its origin.
func fetchToken(cluster access) (string, error) {
	origin := wireTo(cluster)
	defer origin.close()
	made, err := origin.fork(nil)
	if err == nil {
		origin.endFork(made.ID)
	}
	return made.Token, err
}

// around returns the cluster provided by "mockube exec", if any.
func around() (access, bool) {
	url := os.Getenv("MOCKUBE_URL")
	if url == "" {
		return access{}, false
	}
	// While a test has a cluster, KUBECONFIG points to that one, so also try its original value.
	for _, file := range []string{os.Getenv("KUBECONFIG"), environment.outside["KUBECONFIG"]} {
		if text, err := os.ReadFile(file); err == nil {
			if access, err := readKubeconfig(string(text)); err == nil && access.URL == url {
				return access, true
			}
		}
	}
	return access{}, false
}

// findCommand returns the program and arguments that start mockube.
func findCommand() ([]string, error) {
	if named := os.Getenv("MOCKUBE_COMMAND"); named != "" {
		words := strings.Fields(named)
		// Do not split a path that contains spaces.
		if _, err := os.Stat(named); err == nil {
			words = []string{named}
		}
		if len(words) > 0 {
			if program, err := exec.LookPath(words[0]); err == nil {
				return append([]string{program}, words[1:]...), nil
			}
		}
		return nil, fmt.Errorf("the command %q was not found. It was set in MOCKUBE_COMMAND.\n%s", named, help)
	}
	// Search as npx does, but run mockube directly, so that it can detect when the test process exits.
	folder, err := os.Getwd()
	for err == nil {
		if program, err := exec.LookPath(filepath.Join(folder, "node_modules", ".bin", "mockube")); err == nil {
			return []string{program}, nil
		}
		if filepath.Dir(folder) == folder {
			break
		}
		folder = filepath.Dir(folder)
	}
	if program, err := exec.LookPath("mockube"); err == nil {
		return []string{program}, nil
	}
	return nil, errors.New("the command mockube was not found.\n" + help)
}

var values = regexp.MustCompile(`(?m)^\s*(server|certificate-authority-data|client-certificate-data|client-key-data|token): (\S+)\s*$`)

// readKubeconfig parses a kubeconfig written by mockube. Each value is on one line, so no YAML library is needed.
func readKubeconfig(text string) (access, error) {
	found := map[string]string{}
	for _, match := range values.FindAllStringSubmatch(text, -1) {
		found[match[1]] = match[2]
	}
	ca, err := base64.StdEncoding.DecodeString(found["certificate-authority-data"])
	if err != nil || len(ca) == 0 || found["server"] == "" {
		return access{}, errors.New("the kubeconfig was not written by mockube")
	}
	cluster := access{URL: found["server"], Token: found["token"], CA: string(ca), Kubeconfig: text}
	if cluster.Token != "" {
		return cluster, nil
	}
	// X509KeyPair reports values that could not be decoded.
	cert, _ := base64.StdEncoding.DecodeString(found["client-certificate-data"])
	key, _ := base64.StdEncoding.DecodeString(found["client-key-data"])
	pair, err := tls.X509KeyPair(cert, key)
	cluster.certificates = []tls.Certificate{pair}
	return cluster, err
}

// output collects the output of a process.
type output struct {
	mutex sync.Mutex
	text  bytes.Buffer
}

func (o *output) Write(piece []byte) (int, error) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.text.Write(piece)
}

func (o *output) String() string {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return strings.TrimSpace(o.text.String())
}
