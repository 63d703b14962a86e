package mockube;

import org.opentest4j.TestAbortedException;

/** The state of a failed test's cluster. As a suppressed exception, it appears wherever the stack trace does. */
final class FailureReport extends RuntimeException {
  private static final long serialVersionUID = 1;

  private FailureReport(String text) {
    super("\n" + text, null, false, false);
  }

  /** Returns the failure. */
  static Throwable attach(Throwable failure, Cluster cluster) {
    if (failure instanceof TestAbortedException) return failure;
    try {
      // The message may be empty, and the cluster would then not know that a test has failed.
      String text = cluster.diagnose(failure.getClass().getName() + ": " + failure.getMessage());
      if (!text.isEmpty()) failure.addSuppressed(new FailureReport(text));
    } catch (MockubeException _) {
      // The test may have stopped its cluster.
    }
    return failure;
  }
}
