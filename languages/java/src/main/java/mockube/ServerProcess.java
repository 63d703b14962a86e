package mockube;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Starts {@code mockube up}, or finds the cluster of {@code mockube exec}. */
final class ServerProcess {
  private static final int STOP_SECONDS = 10;
  private static final List<String> UP =
      List.of("up", "--memory", "--port=0", "--dns-port=0", "--page-port=0", "--pace=instant", "--end-with-parent");

  private ServerProcess() {}

  static Cluster start(List<String> flags) {
    try {
      Optional<Kubeconfig> outer = flags.isEmpty() ? kubeconfigOfExec() : Optional.empty();
      return outer.isPresent() ? new Cluster(outer.get(), outer.get().connect(), () -> {}).fork() : launch(flags);
    } catch (IOException error) {
      throw new MockubeException("mockube did not start: " + error, error);
    } catch (InterruptedException error) {
      throw MockubeException.interrupted(error);
    }
  }

  static Optional<Kubeconfig> kubeconfigOfExec() {
    String url = System.getenv("MOCKUBE_URL");
    List<Path> files = BuildKubeconfig.userFiles();
    if (url == null || System.getenv("KUBECONFIG") == null || files.size() != 1) return Optional.empty();
    try {
      return Optional.of(new Kubeconfig(Files.readString(files.getFirst()))).filter(found -> url.equals(found.value("server")));
    } catch (IOException error) {
      throw new MockubeException("cannot read the kubeconfig of `mockube exec`: " + error, error);
    }
  }

  private static Cluster launch(List<String> flags) throws IOException, InterruptedException {
    Path file = TempFiles.reserve("kubeconfig");
    Path log = TempFiles.reserve("log");
    Duration timeout = Settings.startTimeout();
    List<String> args = new ArrayList<>(UP);
    args.addAll(flags);
    args.add("--kubeconfig=" + file);
    ProcessBuilder builder = new ProcessBuilder(args).redirectErrorStream(true).redirectOutput(log.toFile());
    // mockube then leaves Ctrl-C to this process, and ends with it.
    builder.environment().put("MOCKUBE_RUNNER_PID", String.valueOf(ProcessHandle.current().pid()));
    Process process = Command.start(builder);
    try {
      long deadline = System.nanoTime() + timeout.toNanos();
      // The file is written atomically once the cluster is ready.
      while (!Files.exists(file)) {
        if (process.waitFor(Duration.ofMillis(5))) {
          throw new MockubeException("mockube did not start. Its output:\n" + Files.readString(log).strip());
        }
        if (System.nanoTime() - deadline > 0) {
          throw new MockubeException("mockube did not start within " + timeout.toSeconds()
              + " seconds. To raise the timeout, set mockube.startTimeoutMs or MOCKUBE_START_TIMEOUT_MS");
        }
      }
      Kubeconfig kubeconfig = new Kubeconfig(Files.readString(file));
      Cluster cluster = new Cluster(kubeconfig, kubeconfig.connect(), () -> stop(process));
      // This starts the recording, which only forks do by themselves.
      cluster.forgetRequests();
      cluster.printNotices();
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException error) {
      stop(process);
      throw error;
    }
  }

  private static void stop(Process process) {
    process.destroy();
    process.onExit().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).exceptionally(_ -> process.destroyForcibly()).join();
  }
}
