//go:build unix

package mockube

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Package variables are initialized before the package's init function, like the client of an earlier package.
var earlyKubeconfig = os.Getenv("KUBECONFIG")

func writeFiles(t *testing.T, files map[string]string) string {
	folder := t.TempDir()
	for name, text := range files {
		file := filepath.Join(folder, name)
		expect(t, os.MkdirAll(filepath.Dir(file), 0o700), nil)
		expect(t, os.WriteFile(file, []byte(text), 0o600), nil)
	}
	return folder
}

// runAsUser runs a test binary for a user who has a kubeconfig, and returns its output and that user's home folder.
func runAsUser(t *testing.T, runner *exec.Cmd, variables ...string) (output, home string) {
	home = writeFiles(t, map[string]string{".kube/config": "server: https://work.example\n"})
	inherited := slices.DeleteFunc(os.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "MOCKUBE_GUARD_") })
	runner.Env = slices.Concat(inherited, []string{"KUBECONFIG=", "MOCKUBE_URL=", "MOCKUBE_OWN_CLUSTER=", "HOME=" + home}, variables)
	// This also waits for the guard, which shares the output.
	bytes, _ := runner.CombinedOutput()
	return string(bytes), home
}

// The test runs itself again.
func TestAnEarlyClientDoesNotFindTheUsersCluster(t *testing.T) {
	if os.Getenv("HAS_OWN_CLUSTER") != "" {
		fmt.Printf("[%s] %s\n", earlyKubeconfig, os.Getenv("HOME"))
		return
	}
	output, home := runAsUser(t, exec.Command(os.Args[0], "-test.run="+t.Name()), "HAS_OWN_CLUSTER=1")
	expect(t, strings.Split(output, "\n")[0], "["+noCluster+"] "+home)
	output, home = runAsUser(t, exec.Command(os.Args[0], "-test.run="+t.Name()), "HAS_OWN_CLUSTER=1", "MOCKUBE_OWN_CLUSTER=allow")
	expect(t, strings.Split(output, "\n")[0], "[] "+home)
}

func TestNoTestRunsIfLinkedCodeNamesTheHomeKubeconfig(t *testing.T) {
	here, _ := os.Getwd()
	const names = "package shop\nimport \"os\"\n// \"~/.kube/config\"\nfunc File() string {\n\treturn %sos.Getenv(\"HOME\") + \"/.kube/config\"\n}\n"
	for _, example := range []struct {
		isTrimmed           bool
		prefers, call, want string
	}{
		{false, "", "t.Log(File())", "shop.go:5: return os.Getenv"},
		{true, "", "t.Log(File())", "shop.go:5: return os.Getenv"},
		{false, `os.Getenv("KUBECONFIG") + `, "t.Log(File())", "PASS"},
		{false, "", "", "PASS"},
	} {
		module := writeFiles(t, map[string]string{
			"go.mod":       fmt.Sprintf("module example.test/shop\ngo 1.27\nrequire mockube v0.0.0\nreplace mockube => %q\n", here),
			"shop.go":      fmt.Sprintf(names, example.prefers),
			"shop_test.go": "package shop\nimport (\"testing\"; _ \"mockube\")\nfunc TestShop(t *testing.T) {" + example.call + "}\n",
		})
		build := exec.Command("go", "test", "-C", module, "-c", "-vet=off")
		if example.isTrimmed {
			// This names the files as -trimpath does, without building the standard library again.
			build.Args = append(build.Args, "-gcflags=-trimpath="+module+"=>example.test/shop")
		}
		if output, err := build.CombinedOutput(); err != nil {
			t.Fatal(string(output))
		}
		runner := exec.Command("./shop.test")
		runner.Dir = module
		if output, _ := runAsUser(t, runner); !strings.Contains(output, example.want) {
			t.Errorf("%+v: %s", example, output)
		}
	}
}
