package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * An isolated Kubernetes cluster. Objects have kubectl's names, such as {@code deployment/shop}. A refused call throws
 * {@link ApiException}, and a failed wait {@link WaitException}. All calls are thread-safe.
 */
public final class Cluster implements AutoCloseable {
  /** The size of a request is limited, and the start of a failure's message is enough. */
  private static final int MAX_FAILURE_LENGTH = 100_000;

  private final Kubeconfig kubeconfig;
  private final Connection connection;
  private final Runnable stop;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private volatile boolean printsAssumptions;
  private Path kubeconfigFile;

  Cluster(Kubeconfig kubeconfig, Connection connection, Runnable stop) {
    this.kubeconfig = kubeconfig;
    this.connection = connection;
    this.stop = stop;
  }

  /**
   * Starts an in-memory cluster with flags of {@code mockube up}. It runs until it is closed or the JVM exits. Under
   * {@code mockube exec}, that cluster is forked instead, unless there are flags.
   */
  public static Cluster start(String... flags) {
    return ServerProcess.start(List.of(flags)).printingAssumptions();
  }

  public String url() {
    return connection.url();
  }

  public String token() {
    return connection.token();
  }

  /** The certificate authority, in PEM format. */
  public String ca() {
    return kubeconfig.ca();
  }

  /** The text of a kubeconfig with the cluster's own address. */
  public String kubeconfig() {
    return kubeconfig.text();
  }

  /** The same kubeconfig, in a file that lasts until the JVM exits. */
  public synchronized Path kubeconfigFile() {
    if (kubeconfigFile == null) kubeconfigFile = TempFiles.write("kubeconfig", kubeconfig());
    return kubeconfigFile;
  }

  /** The address of the cluster's DNS server, as {@code host:port}. */
  public String dns() {
    Json dns = call("dns").send("GET");
    return dns.text("address") + ":" + dns.text("port");
  }

  /** Points the environment of a child process, such as kubectl or Helm, at this cluster. Returns the builder. */
  public ProcessBuilder configure(ProcessBuilder builder) {
    ClientEnvironment.pointVariables(builder.environment(), kubeconfigFile());
    return builder;
  }

  /** Returns an isolated copy of the cluster. */
  public Cluster fork() {
    return fork(call("forks"));
  }

  /** Returns an isolated copy whose random choices, such as generated names, follow from the seed. */
  public Cluster fork(long seed) {
    return fork(call("forks").with("seed", seed));
  }

  /** Lets mockube stop this cluster's database servers for the copy. */
  Cluster forkForTest() {
    return fork(call("forks").with("for", "test"));
  }

  private Cluster fork(Call request) {
    // With a long idle timeout, the fork survives a debugging session.
    Json fork = request.with("idle", "24h").post();
    for (Json notice : fork.get("notices").asList()) System.err.println("mockube: " + notice.asText());
    return new Cluster(
        new Kubeconfig(fork.text("kubeconfig")),
        new Connection(fork.text("url"), fork.text("token"), connection.http()),
        () -> deleteFork(fork.text("id")));
  }

  private void deleteFork(String id) {
    try {
      call("forks").with("id", id).send("DELETE");
      // A program may write its last files as it stops.
      printNotices();
    } catch (MockubeException _) {
      // If the parent has stopped, so has the fork.
    }
  }

  /** Stops the cluster and its forks. */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) return;
    if (printsAssumptions) {
      printNotices();
      printAssumptions();
    }
    stop.run();
  }

  /** Prints what mockube has said about local programs since the last call. */
  void printNotices() {
    try {
      for (Json notice : call("notices").post().get("notices").asList()) Terminal.println("mockube: " + notice.asText());
    } catch (MockubeException _) {
      // The cluster may have stopped.
    }
  }

  /** Makes {@link #close} name the containers whose success was assumed, unless another cluster has named them. */
  Cluster printingAssumptions() {
    printsAssumptions = true;
    return this;
  }

  private void printAssumptions() {
    try {
      String report = call("assumptions").postAsCaller().text("text");
      if (!report.isEmpty()) Terminal.println("mockube: " + report);
    } catch (MockubeException _) {
      // The cluster may have stopped.
    }
  }

  /** Creates or updates the objects in YAML or JSON text. An unknown field fails all of them. Option: namespace. */
  public List<ObjectRef> apply(String text, Option... options) {
    Json result = call("load").options(options, "namespace").body(text, "application/yaml").post();
    return result.list("objects", ObjectRef::from);
  }

  public List<ObjectRef> apply(Json object, Option... options) {
    return apply(object.toString(), options);
  }

  /** Applies a file, or the .yaml, .yml and .json files below a folder. */
  public List<ObjectRef> apply(Path path, Option... options) {
    return apply(List.of(path), options);
  }

  /** Applies files and folders as one batch. */
  public List<ObjectRef> apply(List<Path> paths, Option... options) {
    Manifests manifests = new Manifests(paths);
    try {
      return apply(manifests.text(), options);
    } catch (ApiException error) {
      throw new ApiException(error.code(), error.reason(), manifests.explain(error.getMessage()));
    }
  }

  /**
   * Waits until an object is ready, local-ready, available, complete, failed, running, bound, created, deleted or
   * condition=TYPE, and returns it. Options: namespace, within.
   */
  public Json await(String object, String state, Option... options) {
    return call("wait", object).with("for", state).options(options, "namespace", "within").await();
  }

  /** Waits until a predicate, which is tested after each change, accepts the object. Options: namespace, within. */
  public Json await(String object, Predicate<Json> predicate, Option... options) {
    return new PredicateWait(this, object, options).until(predicate);
  }

  /**
   * Waits until all matching objects of a kind are in a state, and returns them sorted by name. Without a count, at
   * least one must match. Options: labels, count, namespace, within.
   */
  public List<Json> awaitAll(String kind, String state, Option... options) {
    Call call = call("wait/all").with("kind", kind).with("for", state);
    return call.options(options, "labels", "count", "namespace", "within").await().get("items").asList();
  }

  /** Returns an object. Option: namespace. */
  public Json get(String object, Option... options) {
    return call("objects/get", object).options(options, "namespace").post();
  }

  /** Returns the objects of a kind, sorted by name. Options: namespace, allNamespaces, labels, fields. */
  public List<Json> list(String kind, Option... options) {
    Call call = call("objects/list").with("kind", kind);
    return call.options(options, "namespace", "allNamespaces", "labels", "fields").post().get("items").asList();
  }

  /**
   * Applies a patch in JSON, and returns the result. The type defaults to json for a list, merge for a custom resource,
   * and strategic otherwise. Options: namespace, type, subresource.
   */
  public Json patch(String object, String patch, Option... options) {
    Call call = call("objects/patch", object).body(patch, "application/json");
    return call.options(options, "namespace", "type", "subresource").post();
  }

  /** Sets the number of replicas, and returns the object without waiting for pods. Option: namespace. */
  public Json scale(String object, int replicas, Option... options) {
    return call("objects/scale", object).with("replicas", replicas).options(options, "namespace").post();
  }

  /** Deletes an object and waits until it is gone. Options: namespace, noWait, ignoreNotFound, within. */
  public void delete(String object, Option... options) {
    call("objects/delete", object).options(options, "namespace", "noWait", "ignoreNotFound", "within").await();
  }

  /** Returns the log of a pod, or of one pod of a workload. Options: namespace, container, tail, previous. */
  public String logs(String object, Option... options) {
    return call("logs", object).options(options, "namespace", "container", "tail", "previous").post().text("text");
  }

  /** Runs a command in a container. A non-zero exit code does not throw. Options: namespace, container, input. */
  public ExecResult exec(String object, List<String> command, Option... options) {
    Call call = call("exec", object).options(options, "namespace", "container", "input");
    command.forEach(word -> call.with("command", word));
    Json result = call.post();
    return new ExecResult(result.text("stdout"), result.text("stderr"), result.get("code").asInt());
  }

  /** Forwards a free port of 127.0.0.1 to a pod, Service or workload, and returns it. Option: namespace. */
  public int portForward(String object, int port, Option... options) {
    return portForward(object, String.valueOf(port), options);
  }

  public int portForward(String object, String portName, Option... options) {
    return call("port-forward", object).with("port", portName).options(options, "namespace").post().get("port").asInt();
  }

  /**
   * Sends an HTTP request to a pod or Service, through the cluster's DNS. Options: method, header, input, namespace,
   * ca, noRedirects, within.
   */
  public Response fetch(String url, Option... options) {
    Call call = call("fetch").options(options, "method", "header", "input", "namespace", "ca", "noRedirects", "within");
    return Response.from(call.with("url", url).postAsCaller());
  }

  /** Waits for rollouts and Jobs, and reports what is wrong without throwing. Options: namespace, within, minUptime. */
  public CheckReport check(Option... options) {
    Call call = call("check").with("wait", true).options(options, "namespace", "within", "minUptime");
    return CheckReport.from(call.postAsCaller());
  }

  /** Explains what an object is waiting for. Options: namespace, language. */
  public Explanation why(String object, Option... options) {
    return Explanation.from(call("why", object).options(options, "namespace", "language").postAsCaller());
  }

  /** Returns the Events of a namespace, oldest first. Option: namespace. */
  public List<Event> events(Option... options) {
    return call("events").options(options, "namespace").post().list("items", Event::from);
  }

  /** Returns the Events of an object, even a deleted one. Option: namespace. */
  public List<Event> events(String object, Option... options) {
    return call("events", object).options(options, "namespace").post().list("items", Event::from);
  }

  /** Returns the report for a failed test, such as unready objects and refused requests. */
  public String diagnose() {
    return diagnose("");
  }

  /** Omits the findings that a failure's message already has. */
  public String diagnose(String failure) {
    String start = failure.substring(0, Math.min(failure.length(), MAX_FAILURE_LENGTH));
    return call("diagnose").body(start, "text/plain").postAsCaller().text("text");
  }

  /** Creates a user, who has no permissions until RBAC grants them. Options: group, lifetime. */
  public User user(String name, Option... options) {
    return User.from(call("users").with("name", name).options(options, "group", "lifetime").post());
  }

  /** Waits up to a minute until no controller has work, but not for timers. */
  public void settle() {
    if (!call("settle").with("within", "1m").postAsCaller().get("idle").asBoolean()) {
      throw new WaitException("the controllers are still busy after a minute");
    }
  }

  /** The cluster's time. */
  public Instant now() {
    return Instant.parse(call("clock").send("GET").text("now"));
  }

  /** Advances a manual clock, runs the timers that become due, and returns the new time. */
  public Instant advance(Duration by) {
    return Instant.parse(call("clock/advance").with("by", by).postAsCaller().text("now"));
  }

  /** Advances a manual clock until no timers are pending, by at most the limit, and returns the new time. */
  public Instant settleClock(Duration limit) {
    return Instant.parse(call("clock/settle").with("within", limit).postAsCaller().text("now"));
  }

  /** Injects a fault: {@code fault("verb=update", "resource=configmaps", "error=409", "times=2")}. */
  public Fault fault(String... options) {
    return new Fault(connection, call("faults").pairs(options).post().text("id"));
  }

  /** Returns the requests of clients so far, as audit events: {@code requests("verb=patch", "resource=pods")}. */
  public List<Json> requests(String... selection) {
    return call("requests/recorded").pairs(selection).send("GET").get("items").asList();
  }

  /** Discards the recorded requests. */
  public void forgetRequests() {
    call("requests/recorded").post();
  }

  /** Saves the cluster's objects and volumes. */
  public Snapshot snapshot() {
    Json saved = call("snapshots").with("name", "java-" + UUID.randomUUID()).post();
    return new Snapshot(saved.text("name"), saved.get("revision").asLong());
  }

  public void restore(Snapshot snapshot) {
    call("snapshots/restore").with("name", snapshot.name()).post();
  }

  /** Sends a raw API request: {@code request("GET", "/version")}. A response that is not JSON becomes a string. */
  public Json request(String method, String path) {
    return request(method, path, "", "application/json");
  }

  public Json request(String method, String path, String body, String contentType) {
    if (!path.startsWith("/")) throw new IllegalArgumentException("the path must begin with a slash: " + path);
    return connection.send(method, path, body.getBytes(UTF_8), contentType);
  }

  private Call call(String route) {
    return connection.call(route);
  }

  private Call call(String route, String object) {
    return call(route).with("object", object);
  }
}
