package mockube;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the JVM's default clients one address, which serves the cluster of the innermost running class or test. */
final class Redirect {
  static final String PARALLEL_PARAMETER = "junit.jupiter.execution.parallel.enabled";
  private static final String NO_CLUSTER = "this test has no cluster. Annotate it or its class with @Mockube, "
      + "or set mockube.redirect=false to use the cluster of your kubeconfig";
  private static final String PARALLEL = "tests that may run in parallel cannot share the default client's address. "
      + "Take a KubernetesClient or Cluster parameter, or annotate the class with @Mockube and @Isolated";

  private static Redirect instance;
  private static boolean hasUndoneSetup;

  private final Forwarder forwarder = new Forwarder();
  private final Map<String, String> replacedProperties = new HashMap<>();
  private final List<Cluster> clusters = new ArrayList<>();
  private int runningTests;
  private boolean isParallel;
  private boolean hasExecuted;

  private Redirect() {
    BuildKubeconfig.path().ifPresent(file -> BuildKubeconfig.fill(file, forwarder.kubeconfig));
  }

  /** Puts the redirect into effect, unless it is turned off. */
  static synchronized Optional<Redirect> install() {
    if (instance == null && !Settings.redirects()) {
      if (!hasUndoneSetup) BuildKubeconfig.path().ifPresent(BuildKubeconfig::linkToUserFile);
      hasUndoneSetup = true;
      return Optional.empty();
    }
    if (instance == null) instance = new Redirect();
    instance.setProperties();
    return Optional.of(instance);
  }

  String kubeconfig() {
    return forwarder.kubeconfig;
  }

  private synchronized void setProperties() {
    // Set them again if a test has cleared its own kubeconfig property, which would expose the user's.
    if (!replacedProperties.isEmpty() && System.getProperty("kubeconfig") != null) return;
    ClientEnvironment.fabric8Properties(forwarder.address)
        .forEach((name, value) -> replacedProperties.put(name, System.setProperty(name, value)));
  }

  /**
   * Surefire may discover tests in Maven's own JVM, whose other plugins must find the user's cluster. Where tests have
   * run, the redirect stays, because their threads and shutdown hooks can still create clients.
   */
  synchronized void uninstallIfUnused() {
    if (hasExecuted) return;
    replacedProperties.forEach((name, value) -> {
      if (value == null) System.clearProperty(name);
      else System.setProperty(name, value);
    });
    replacedProperties.clear();
  }

  synchronized void noteExecution(boolean parallel) {
    hasExecuted = true;
    if (isParallel == parallel) return;
    isParallel = parallel;
    select(false);
  }

  synchronized void testStarted() {
    runningTests++;
    if (clusters.isEmpty()) select(false);
  }

  synchronized void testFinished() {
    runningTests--;
    if (clusters.isEmpty()) select(true);
  }

  /** Creates a cluster and serves it. Requests wait meanwhile. */
  synchronized Cluster enter(Supplier<Cluster> create) {
    forwarder.select(Map.of("serve", "later"));
    try {
      Cluster cluster = create.get();
      clusters.add(cluster);
      return cluster;
    } finally {
      select(false);
    }
  }

  /** Stops a cluster, and returns to the enclosing one. */
  synchronized void leave(Cluster cluster) {
    clusters.remove(cluster);
    try (cluster) {
      forwarder.select(Map.of("serve", "later"));
    }
    // Without an enclosing cluster, testFinished follows. A refusal until then would hit background clients.
    if (!clusters.isEmpty() || runningTests == 0) select(true);
  }

  /** The next test usually replaces a delayed selection, so background clients do not write to the base cluster. */
  private void select(boolean delayed) {
    if (!clusters.isEmpty()) {
      Cluster served = clusters.getLast();
      forwarder.select(Map.of(
          "serve", "cluster", "url", served.url(), "ca", served.ca(), "token", served.token(), "delayed", delayed));
    } else if (isParallel || runningTests > 0) {
      forwarder.select(Map.of("serve", "nothing", "reason", isParallel ? PARALLEL : NO_CLUSTER));
    } else {
      forwarder.select(Map.of("serve", "default", "delayed", delayed));
    }
  }
}
