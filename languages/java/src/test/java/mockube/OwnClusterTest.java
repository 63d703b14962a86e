package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static mockube.Support.assertContains;
import static mockube.Support.assertFails;
import static mockube.Support.create;
import static mockube.Support.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.util.Config;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs sample tests in other JVMs, whose ~/.kube/config names a second mockube as the user's own cluster. */
class OwnClusterTest {
  @TempDir static Path home;
  private static Cluster own;

  @BeforeAll
  static void startOwnCluster() throws IOException {
    own = Cluster.start("--nodes=1");
    Files.writeString(Files.createDirectory(home.resolve(".kube")).resolve("config"), own.kubeconfig());
  }

  @AfterAll
  static void stopOwnCluster() {
    own.close();
  }

  @BeforeEach
  void forgetRequests() {
    own.forgetRequests();
  }

  @Test
  void getsNoRequestFromConcurrentJvms() throws IOException {
    String plain = WithoutCluster.class.getName();
    String annotated = WithCluster.class.getName();
    Process first = allowed(java(List.of(), plain, annotated, "--parallel", Parallel.class.getName(), annotated)).start();

    // One selected test and its rerun, the other order of classes, and every variable that could lead elsewhere.
    String selected = annotated + "#writesWithTheStaticClient(mockube.Cluster)";
    ProcessBuilder builder = allowed(java(List.of(), selected, selected, annotated, plain));
    builder.environment().putAll(Map.of(
        "KUBECONFIG", own.kubeconfigFile().toString(),
        "KUBERNETES_MASTER", own.url(),
        "KUBERNETES_AUTH_TOKEN", own.token(),
        "KUBERNETES_AUTH_TRYKUBECONFIG", "false",
        "KUBERNETES_CERTS_CA_FILE", Files.writeString(home.resolve("ca.pem"), own.ca()).toString(),
        "KUBERNETES_SERVICE_HOST", "127.0.0.1",
        "KUBERNETES_SERVICE_PORT", String.valueOf(URI.create(own.url()).getPort()),
        "HTTPS_PROXY", own.url(),
        "NO_PROXY", ""));
    Process second = builder.start();

    assertContains("passed: 7, failed: 0", output(first));
    assertContains("passed: 5, failed: 0", output(second));
    assertEquals(List.of(), own.requests());
  }

  @Test
  void runsNoTestWithoutTheSetupIfTheOfficialClientWouldReachIt() throws IOException {
    String output = output(java(List.of(), WithoutCluster.class.getName()).start());
    assertContains("would use your own cluster from " + home.resolve(".kube/config") + " (" + own.url() + ")", output);
    assertFalse(output.contains("passed:"), output);
  }

  @Test
  void isReachedWithoutTheRedirect() throws IOException {
    ProcessBuilder builder = java(List.of("-Dmockube.redirect=false"), NotRedirected.class.getName());
    assertPasses(withSetup(builder, "off").start());
    assertEquals(own.kubeconfig(), Files.readString(home.resolve(".kube/config")));
    assertEquals("on-load,on-purpose", names(own));
    assertEquals(2, own.requests("verb=create").size());
  }

  @Test
  void getsNoRequestIfMockubeIsMissing() throws IOException {
    List<String> flags = List.of("-Dmockube.command=" + home.resolve("absent"));
    assertContains("Install it in one of these ways", output(allowed(java(flags, WithoutCluster.class.getName())).start()));
    assertEquals(List.of(), own.requests());
  }

  @Test
  void getsNoRequestFromAnyChildUnderExecWithoutFabric8() throws IOException {
    String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.contains("fabric8") && !entry.contains("jackson"))
        .collect(Collectors.joining(File.pathSeparator));
    ProcessBuilder builder = java(List.of("-cp", classPath), UnderExec.class.getName());
    builder.command().addAll(0, List.of("exec", "--nodes=2", "--"));
    assertPasses(Command.start(builder));
    assertEquals(List.of(), own.requests());
  }

  @Test
  void getsNoRequestFromAnyClientWithTheSetup() throws IOException {
    ProcessBuilder builder = withSetup(java(List.of(), EveryClient.class.getName()), "all");
    assertPasses(builder.start());

    // The next run replaces the file, although kubectl has rewritten it.
    builder.environment().put("KUBERNETES_NAMESPACE", "shop");
    assertPasses(builder.start());

    builder.environment().put("HELM_KUBECONTEXT", "production");
    String output = output(builder.start());
    assertContains("may reach your own cluster: HELM_KUBECONTEXT.", output);
    assertFalse(output.contains("passed:"), output);
    assertEquals(List.of(), own.requests());
  }

  @Test
  void keepsAKubeconfigThatTheLibraryDidNotCreate() throws IOException {
    Path file = Files.createDirectories(home.resolve("mockube-junit")).resolve("foreign");
    Files.writeString(file, own.kubeconfig());
    assertContains("did not create", output(withSetup(java(List.of(), EveryClient.class.getName()), "foreign").start()));
    assertEquals(own.kubeconfig(), Files.readString(file));
    assertEquals(List.of(), own.requests());
  }

  @Test
  void refusesTheFileOfAnotherJvm() throws IOException {
    ProcessBuilder builder = java(List.of(), EveryClient.class.getName());
    builder.environment().put("KUBECONFIG", BuildKubeconfig.path().orElseThrow().toString());
    assertContains("put ${surefire.forkNumber} in the file's name", output(builder.start()));
  }

  @Test
  void leavesTheTestItsClusterAfterCtrlC() throws IOException {
    assertContains("cleaned up", output(allowed(java(List.of(), Interrupted.class.getName())).start()));
  }

  @Test
  void namesAnAssumedSuccessOnceAfterTheClass() throws IOException {
    String output = output(allowed(java(List.of(), Assuming.class.getName())).start());
    assertContains("passed: 2, failed: 0", output);
    assertEquals(2, output.split("job/verify in namespace default, container c").length, output);
  }

  @Mockube
  static class Assuming {
    @RepeatedTest(2)
    void checks(Cluster cluster) {
      cluster.apply("{ apiVersion: batch/v1, kind: Job, metadata: { name: verify }, spec: { template: { spec: { "
          + "restartPolicy: Never, containers: [{ name: c, image: example.com/shop, command: [sh, -c, 'shop | grep ok'] }] } } } }");
      cluster.await("job/verify", "complete", Option.within(Duration.ofMinutes(1)));
    }
  }

  @Test
  void printsANoticeAboutAMappingOnce() throws IOException {
    String output = output(allowed(java(List.of(), Mapping.class.getName())).start());
    assertContains("passed: 2, failed: 0", output);
    // The notice says that the program has the pod's network, or why this machine cannot provide it.
    assertEquals(2, output.split("example.com/shop").length, output);
  }

  @Mockube(args = {"--config", "src/test/resources/mapping.yaml"})
  static class Mapping {
    @RepeatedTest(2)
    void hasNoPods(Cluster cluster) {
      assertEquals(List.of(), cluster.list("pods"));
    }
  }

  private static void assertPasses(Process process) throws IOException {
    assertContains("passed: 1, failed: 0", output(process));
  }

  /** Lets tests run without the setup, although the official client is on the class path. */
  private static ProcessBuilder allowed(ProcessBuilder builder) {
    builder.environment().put("MOCKUBE_OWN_CLUSTER", "allow");
    return builder;
  }

  private static ProcessBuilder withSetup(ProcessBuilder builder, String name) {
    builder.environment().put("KUBECONFIG", home.resolve("mockube-junit").resolve(name).toString());
    return builder;
  }

  private static ProcessBuilder java(List<String> flags, String... args) {
    ProcessBuilder builder = new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-Duser.home=" + home,
        "-Dmockube.command=" + Settings.command());
    builder.command().addAll(flags);
    builder.command().add(Runner.class.getName());
    builder.command().addAll(List.of(args));
    builder.environment().keySet().removeIf(name -> name.matches("(KUBE|HELM_|K8S_|MOCKUBE_USER_|MOCKUBE_OWN_).*"));
    builder.environment().put("HOME", home.toString());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder.redirectErrorStream(true);
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  /** Code under test, which creates its client and writes when it loads. */
  static class Application {
    static final KubernetesClient CLIENT = new KubernetesClientBuilder().build();

    static {
      create(CLIENT, "on-load");
    }
  }

  static class WithoutCluster {
    static final KubernetesClient CLIENT = Application.CLIENT;

    @Test
    void isRefused() {
      assertFails(KubernetesClientException.class, "this test has no cluster", () -> create(CLIENT, "refused"));
    }
  }

  @Mockube
  @Isolated
  static class WithCluster {
    @Test
    void writesWithTheStaticClient(Cluster cluster) {
      create(Application.CLIENT, "static");
      assertContains("static", names(cluster));
    }

    @Test
    void configuresAChildProcess(Cluster cluster) throws IOException {
      ProcessBuilder child = new ProcessBuilder("kubectl", "create", "configmap", "child").redirectErrorStream(true);
      assertContains("created", output(cluster.configure(child).start()));
      assertContains("child", names(cluster.list("configmaps")));
    }
  }

  @Mockube
  static class Parallel {
    @RepeatedTest(2)
    void keepsItsOwnAddress(Cluster cluster, KubernetesClient client) {
      create(client, "own");
      assertFails(KubernetesClientException.class, "in parallel", () -> create(Application.CLIENT, "refused"));
      assertEquals("own", names(cluster));
    }
  }

  @Mockube
  static class EveryClient {
    @Test
    void reachesTheClusterOfTheTest(Cluster cluster, KubernetesClient client) throws Exception {
      create(Application.CLIENT, "static");
      new CoreV1Api(Config.defaultClient()).deleteNamespacedConfigMap("on-load", "default").execute();
      assertEquals("static", names(cluster));
      assertEquals(0, new ProcessBuilder("kubectl", "delete", "configmap", "static").start().waitFor());
      assertEquals("", names(cluster));

      String namespace = System.getenv().getOrDefault("KUBERNETES_NAMESPACE", "default");
      assertEquals(List.of(namespace, namespace), List.of(Application.CLIENT.getNamespace(), client.getNamespace()));
      assertEquals(0, new ProcessBuilder("kubectl", "config", "set-context", "--current", "--namespace=x").start().waitFor());
    }
  }

  @Mockube
  static class Interrupted {
    @Test
    void cleansUpInAShutdownHook(Cluster cluster) throws Exception {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        cluster.apply(Path.of("src/test/resources/web.yaml"));
        cluster.await("deployment/web", "ready");
        System.out.println("cleaned up");
      }));
      for (ProcessHandle child : ProcessHandle.current().children().toList()) {
        assertEquals(0, new ProcessBuilder("sh", "-c", "kill -INT " + child.pid()).start().waitFor());
      }
      // The JVM does this on SIGINT, unless it runs as a background job.
      System.exit(130);
    }
  }

  static class NotRedirected {
    @Test
    @Mockube
    void usesBothClusters(Cluster cluster, KubernetesClient client) {
      create(Application.CLIENT, "on-purpose");
      create(client, "own");
      assertEquals("own", names(cluster));
    }
  }

  @Mockube
  static class UnderExec {
    @Test
    void forksTheClusterThatChildrenReach(Cluster cluster) throws IOException {
      assertEquals(2, cluster.list("nodes").size());
      Process child = new ProcessBuilder("kubectl", "get", "nodes").redirectErrorStream(true).start();
      String output = output(child);
      // The Support class needs fabric8.
      assertTrue(output.contains("node-1"), output);
    }
  }
}
