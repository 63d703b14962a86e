package mockube

import "sync"

// A failureReport lists what was wrong in a failed test's cluster, such as unready objects and refused requests.
type failureReport struct {
	once sync.Once
	text string
}

// connection returns the wire for a method's request. The testing package does not announce a failure, so each method
// checks for one first: it may be part of a cleanup that deletes the evidence.
func (c *Cluster) connection() *wire {
	if c.t.Failed() {
		c.captureReport("")
	}
	return c.wire
}

// captureReport makes the report at its first call. The report omits what the failure's message already says.
func (c *Cluster) captureReport(failure string) {
	// Without a message, the cluster would not know that a test has failed.
	if failure == "" {
		failure = "failed"
	}
	// Ignore errors: the test has already failed, and a second error would distract from the first.
	c.report.once.Do(func() { c.report.text, _ = c.diagnose(failure) })
}

// reportFailure logs the report if the test failed.
func (c *Cluster) reportFailure() {
	c.t.Helper()
	if !c.t.Failed() {
		return
	}
	c.captureReport("")
	if c.report.text != "" {
		c.t.Log(c.report.text)
	}
}

func (c *Cluster) diagnose(failure string) (string, error) {
	var report struct{ Text string }
	err := c.wire.call("diagnose", given(), []byte(failure), &report)
	return report.Text, err
}
