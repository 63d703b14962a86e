import io.kubernetes.client.*;
import io.kubernetes.client.custom.V1Patch;
import io.kubernetes.client.informer.SharedInformerFactory;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.apis.*;
import io.kubernetes.client.openapi.models.*;
import io.kubernetes.client.proto.V1;
import io.kubernetes.client.util.*;
import io.kubernetes.client.util.generic.GenericKubernetesApi;
import java.io.*;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;

/** Each line of the input starts a round. The argument is the manifest of the StatefulSet `web`. */
public class Official {
  static void until(String what, Callable<Boolean> holds) throws Exception {
    for (int tries = 0; !holds.call(); tries++) {
      if (tries == 1000) throw new AssertionError(what);
      Thread.sleep(250);
    }
  }

  static boolean isReady(V1Pod pod) {
    var conditions = pod.getStatus().getConditions();
    return conditions != null && conditions.stream().anyMatch(condition -> condition.getType().equals("Ready") && condition.getStatus().equals("True"));
  }

  static void play(ApiClient client, String manifest) throws Exception {
    var core = new CoreV1Api(client);
    var apps = new AppsV1Api(client);
    var factory = new SharedInformerFactory(client);
    var pods = factory.sharedIndexInformerFor(new GenericKubernetesApi<>(V1Pod.class, V1PodList.class, "", "v1", "pods", client), V1Pod.class, 0, "default").getIndexer();
    factory.startAllRegisteredInformers();
    for (var rounds = new Scanner(System.in); rounds.hasNext(); ) {
      String round = rounds.next();
      apps.createNamespacedStatefulSet("default", (V1StatefulSet) Yaml.loadAll(new File(manifest)).get(1)).execute();
      var four = new V1Patch("{\"apiVersion\":\"apps/v1\",\"kind\":\"StatefulSet\",\"metadata\":{\"name\":\"web\"},\"spec\":{\"replicas\":4}}");
      var apply = apps.patchNamespacedStatefulSet("web", "default", four).fieldManager("java").force(true);
      PatchUtils.patch(V1StatefulSet.class, () -> apply.buildCall(null), V1Patch.PATCH_FORMAT_APPLY_YAML, client);
      until("the informer has four ready pods", () -> pods.list().stream().filter(Official::isReady).count() == 4);

      new Copy(client).copyFileToPod("default", "web-0", "nginx", round.getBytes(), Path.of("/usr/share/nginx/html/index.html"));
      var forward = new PortForward(client).forward("default", "web-0", List.of(80));
      var answer = forward.getInputStream(80);
      forward.getOutboundStream(80).write("GET / HTTP/1.0\r\n\r\n".getBytes());
      forward.getOutboundStream(80).flush();
      until("port forwarding", () -> new String(answer.readNBytes(15)).equals("HTTP/1.1 200 OK"));
      var command = new Exec(client).exec("default", "web-0", new String[] {"sh", "-c", "cat /usr/share/nginx/html/index.html; exit 3"}, false);
      until("exec", () -> new String(command.getInputStream().readAllBytes()).equals(round) && command.waitFor() == 3);
      until("log", () -> core.readNamespacedPodLog("web-0", "default").execute().contains("GET /"));
      until("metrics", () -> !new Metrics(client).getPodMetrics("default").getItems().isEmpty());
      var list = new ProtoClient(client).<V1.PodList>list(V1.PodList.newBuilder(), "/api/v1/namespaces/default/pods");
      until("protobuf", () -> list.object.getItemsCount() == 4);

      // each API server answers with a Status, which this client would read as an Eviction
      var eviction = core.createNamespacedPodEviction("web-1", "default", new V1Eviction().metadata(new V1ObjectMeta().name("web-1")));
      try (var response = eviction.buildCall(null).execute()) {
        until("eviction", () -> response.code() == 201);
      }
      apps.deleteNamespacedStatefulSet("web", "default").execute();
      until("the informer has no pods", () -> pods.list().isEmpty());
      System.out.println("round " + round + " is done");
    }
  }

  public static void main(String[] args) {
    try {
      play(Config.defaultClient().setReadTimeout(0), args[0]);
    } catch (Throwable error) {
      error.printStackTrace();
    }
    System.exit(1);
  }
}
