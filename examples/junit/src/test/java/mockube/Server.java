package mockube;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A mockube in a process of its own. It needs nothing but the JDK. */
public final class Server implements AutoCloseable {
  private static final Duration START = Duration.ofSeconds(30);
  private static final String HELP = """
      Install it in one of these ways:
        - unpack mockube's archive, and put its bin folder on your PATH
        - run `npm link` in a clone of mockube: this puts it on your PATH
        - install the npm package mockube in this project: it is then found in node_modules
        - name the command, for example MOCKUBE_COMMAND="node /path/to/mockube/dist/cli/main.js\"""";

  private final Process process;
  private final Cluster cluster;

  private Server(Process process, Cluster cluster) {
    this.process = process;
    this.cluster = cluster;
  }

  /** Starts a cluster in memory. It ends with this process at the latest. The flags are those of {@code mockube up}. */
  public static Server start(String... flags) {
    try {
      Path folder = Files.createTempDirectory("mockube-");
      Path kubeconfig = folder.resolve("kubeconfig");
      Path log = folder.resolve("log");
      try {
        List<String> command = command();
        command.addAll(List.of("up", "--memory", "--port", "0", "--dns-port", "0", "--pace", "instant", "--end-with-parent"));
        command.addAll(List.of("--kubeconfig", kubeconfig.toString()));
        command.addAll(List.of(flags));
        Process process = begin(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()));
        // the file is written atomically when the cluster is ready
        for (long end = System.nanoTime() + START.toNanos(); !Files.exists(kubeconfig);) {
          boolean ended = process.waitFor(5, TimeUnit.MILLISECONDS);
          if (!ended && System.nanoTime() < end) continue;
          process.destroy();
          throw new IllegalStateException("mockube did not start. Its output:\n" + Files.readString(log).strip());
        }
        return new Server(process, clusterIn(Files.readString(kubeconfig)));
      } finally {
        // the folder's files have been read, and are no longer needed
        for (Path file : List.of(kubeconfig, log, folder)) Files.deleteIfExists(file);
      }
    } catch (IOException error) {
      throw new IllegalStateException(error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(error);
    }
  }

  /** The base cluster. Every fork starts with the objects applied to it. */
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().orTimeout(10, TimeUnit.SECONDS).exceptionally(late -> process.destroyForcibly()).join();
  }

  private static Process begin(ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException error) {
      throw new IllegalStateException("The command " + builder.command().get(0) + " was not found.\n" + HELP, error);
    }
  }

  /** What MOCKUBE_COMMAND names, or mockube in node_modules, or on the PATH. */
  private static List<String> command() {
    String named = System.getenv("MOCKUBE_COMMAND");
    if (named != null && !named.isBlank()) {
      // an existing path is not split at spaces
      return new ArrayList<>(new File(named).isFile() ? List.of(named) : List.of(named.strip().split("\\s+")));
    }
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      Path found = folder.resolve("node_modules/.bin/mockube");
      if (Files.isExecutable(found)) return new ArrayList<>(List.of(found.toString()));
    }
    return new ArrayList<>(List.of("mockube"));
  }

  /** mockube writes one line for each value. */
  private static Cluster clusterIn(String kubeconfig) {
    String ca = new String(Base64.getDecoder().decode(value(kubeconfig, "certificate-authority-data")), StandardCharsets.US_ASCII);
    return new Cluster(value(kubeconfig, "server"), value(kubeconfig, "token"), kubeconfig, Cluster.trusting(ca), () -> {});
  }

  private static String value(String kubeconfig, String name) {
    return Pattern.compile("^\\s*" + name + ": (\\S+)$", Pattern.MULTILINE).matcher(kubeconfig).results().findFirst().orElseThrow().group(1);
  }
}
