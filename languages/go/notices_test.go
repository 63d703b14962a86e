package mockube

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test runs itself again, to read its standard error.
func TestANoticeAboutAMappingIsPrintedOnce(t *testing.T) {
	if config := os.Getenv("MAPPING_CONFIG"); config != "" {
		Start(t, "--config", config).Fork(t)
		return
	}

	config := filepath.Join(t.TempDir(), "mockube.yaml")
	if err := os.WriteFile(config, []byte("run: [{ image: example.com/shop, command: [sh] }]"), 0o600); err != nil {
		t.Fatal(err)
	}
	runner := exec.Command(os.Args[0], "-test.run="+t.Name())
	runner.Env = append(os.Environ(), "MAPPING_CONFIG="+config)
	output, err := runner.CombinedOutput()
	// The notice says that the program has the pod's network, or why this machine cannot provide it.
	if err != nil || strings.Count(string(output), "example.com/shop") != 1 {
		t.Fatal(err, string(output))
	}
}
