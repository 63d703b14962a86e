package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses to run tests whose clients can still reach the user's own cluster despite the redirect. */
final class SetupCheck {
  private static final String OFFICIAL_CLIENT = "io/kubernetes/client/util/ClientBuilder.class";
  private static final Pattern SERVER = Pattern.compile("\\bserver\"?: *[\"']?([^\\s\"',}]+)");

  private SetupCheck() {}

  static void verify() {
    if ("allow".equals(System.getenv("MOCKUBE_OWN_CLUSTER")) || ServerProcess.kubeconfigOfExec().isPresent()) return;
    Optional<String> problem = BuildKubeconfig.path().isPresent() ? aboutVariables() : aboutOfficialClient();
    if (problem.isPresent()) {
      throw new MockubeException(problem.get() + " To run the tests anyway, set MOCKUBE_OWN_CLUSTER=allow.");
    }
  }

  private static Optional<String> aboutOfficialClient() {
    if (Thread.currentThread().getContextClassLoader().getResource(OFFICIAL_CLIENT) == null) return Optional.empty();
    // If the file in KUBECONFIG is missing, this client reads the one in the home folder.
    Stream<Path> files = Stream.concat(BuildKubeconfig.userFiles().stream(), Stream.of(BuildKubeconfig.homeFile()));
    return files.filter(Files::isRegularFile).findFirst().map(file ->
        "the official Kubernetes client and child processes would use your own cluster from " + file + serversIn(file)
            + ", also in @Mockube tests. In your build, set KUBECONFIG to a file in a folder named mockube-junit (one file for each JVM), "
            + "and MOCKUBE_USER_KUBECONFIG to your own KUBECONFIG, "
            + "or run the build under `mockube exec`. With forkCount=0, only the latter works.");
  }

  private static String serversIn(Path file) {
    try {
      String text = new String(Files.readAllBytes(file), UTF_8);
      List<String> servers = SERVER.matcher(text).results().map(match -> match.group(1)).distinct().toList();
      return servers.isEmpty() ? "" : " (" + String.join(", ", servers) + ")";
    } catch (IOException _) {
      return "";
    }
  }

  private static Optional<String> aboutVariables() {
    List<String> names = ClientEnvironment.overridingVariables(System.getenv());
    if (names.isEmpty()) return Optional.empty();
    return Optional.of("some clients and tools prefer these variables to KUBECONFIG, and may reach your own cluster: "
        + String.join(", ", names) + ". Remove them with Surefire's excludedEnvironmentVariables or Gradle's "
        + "environment.remove, or run the build under `mockube exec`.");
  }
}
