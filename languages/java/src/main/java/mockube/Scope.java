package mockube;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The cluster and the client of a running class or test. JUnit closes it after all hooks. */
@SuppressWarnings("try")
final class Scope implements AutoCloseable {
  private static final Set<Scope> OPEN = ConcurrentHashMap.newKeySet();

  final ClusterOptions options;
  final Cluster cluster;
  private final Optional<Redirect> redirect;
  private AutoCloseable client;

  /** {@code parent} is null for the outermost scope. {@code redirect} is present if it should serve this cluster. */
  Scope(Scope parent, ClusterOptions options, Optional<Redirect> redirect) {
    this.options = options;
    this.redirect = redirect;
    cluster = redirect.isPresent() ? redirect.get().enter(() -> fork(parent, options)) : fork(parent, options);
    OPEN.add(this);
  }

  static boolean isAnyOpen() {
    return !OPEN.isEmpty();
  }

  private static Cluster fork(Scope parent, ClusterOptions options) {
    List<String> manifests = options.manifests();
    // A fork cannot have other flags than its parent.
    if (parent == null || !parent.options.flags().equals(options.flags())) {
      return Origins.prepare(Origins.get(options.flags()).forkForTest().printingAssumptions(), manifests);
    }
    List<String> added = manifests.subList(parent.options.manifests().size(), manifests.size());
    return Origins.prepare(parent.cluster.forkForTest(), added);
  }

  /** Prefers the redirect's address, so that a client that is kept from a BeforeAll method follows the tests. */
  synchronized Object client() {
    if (client == null) client = Fabric8.untypedClient(redirect.map(Redirect::kubeconfig).orElse(cluster.kubeconfig()));
    return client;
  }

  @Override
  public synchronized void close() throws Exception {
    // A test may have left its thread interrupted, which would fail the requests below.
    Thread.interrupted();
    try {
      if (client != null) client.close();
    } finally {
      OPEN.remove(this);
      redirect.ifPresentOrElse(active -> active.leave(cluster), cluster::close);
    }
  }
}
