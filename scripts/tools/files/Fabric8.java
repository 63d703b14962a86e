import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.*;
import java.net.URI;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Each line of the input starts a round. The argument is the manifest of the StatefulSet `web`. */
public class Fabric8 {
  static void until(String what, Callable<Boolean> holds) throws Exception {
    for (int tries = 0; !holds.call(); tries++) {
      if (tries == 1000) throw new AssertionError(what);
      Thread.sleep(250);
    }
  }

  static void play(KubernetesClient client, String manifest) throws Exception {
    var informer = client.pods().inNamespace("default").inform();
    var set = client.apps().statefulSets().withName("web");
    var first = client.pods().withName("web-0");
    for (var rounds = new Scanner(System.in); rounds.hasNext(); ) {
      String round = rounds.next();
      client.load(new FileInputStream(manifest)).serverSideApply();
      set.waitUntilReady(280, TimeUnit.SECONDS);
      set.scale(4);
      until("the informer has four ready pods", () -> informer.getStore().list().stream().filter(Readiness::isPodReady).count() == 4);

      until("upload", () -> first.file("/usr/share/nginx/html/index.html").upload(new ByteArrayInputStream(round.getBytes())));
      try (var forward = first.portForward(80)) {
        until("port forwarding", () -> new String(URI.create("http://localhost:" + forward.getLocalPort()).toURL().openStream().readAllBytes()).equals(round));
      }
      var output = new ByteArrayOutputStream();
      int code = first.writingOutput(output).exec("sh", "-c", "hostname; exit 3").exitCode().get();
      until("exec", () -> code == 3 && output.toString().equals("web-0\n"));
      until("log", () -> first.getLog().contains("GET /"));
      until("metrics", () -> !client.top().pods().metrics("default").getItems().isEmpty());

      String revision = set.get().getStatus().getCurrentRevision();
      set.rolling().restart();
      set.waitUntilCondition(now -> !now.getStatus().getCurrentRevision().equals(revision), 280, TimeUnit.SECONDS);
      until("eviction", () -> client.pods().withName("web-1").evict());
      client.load(new FileInputStream(manifest)).withPropagationPolicy(DeletionPropagation.FOREGROUND).withTimeout(280, TimeUnit.SECONDS).delete();
      until("the informer has no pods", () -> informer.getStore().list().isEmpty());
      System.out.println("round " + round + " is done");
    }
  }

  public static void main(String[] args) {
    try {
      play(new KubernetesClientBuilder().editOrNewConfig().withNamespace("default").endConfig().build(), args[0]);
    } catch (Throwable error) {
      error.printStackTrace();
    }
    System.exit(1);
  }
}
