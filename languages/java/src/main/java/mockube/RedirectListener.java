package mockube;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Starts the redirect before any test class loads, and tells it about all tests. JUnit loads this class itself. */
public final class RedirectListener implements LauncherSessionListener, TestExecutionListener {

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    // Only here can an error stop all tests. Maven's own JVM, which never has the setup, opens a session to discover
    // them. It has a separate class loader for that, and the extension checks the setup if tests run there.
    boolean isTestJvm = getClass().getClassLoader() == ClassLoader.getSystemClassLoader();
    if (isTestJvm && Settings.redirects()) SetupCheck.verify();
    Redirect.install();
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    Redirect.install().ifPresent(Redirect::uninstallIfUnused);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    boolean isParallel = plan.getConfigurationParameters().getBoolean(Redirect.PARALLEL_PARAMETER).orElse(false);
    Redirect.install().ifPresent(redirect -> redirect.noteExecution(isParallel));
  }

  @Override
  public void executionStarted(TestIdentifier node) {
    Redirect.install().filter(_ -> node.isTest()).ifPresent(Redirect::testStarted);
  }

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    Redirect.install().filter(_ -> node.isTest()).ifPresent(Redirect::testFinished);
  }
}
