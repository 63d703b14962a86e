package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.ResourceNotFoundException;
import java.nio.file.Path;
import java.util.Map;
import mockube.Cluster;
import mockube.MockubeExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(MockubeExtension.class)
class ShopTest {

  /** Typical application code, which retries after a conflict. */
  static ConfigMap paint(KubernetesClient client, String color) {
    while (true) {
      ConfigMap settings = client.configMaps().inNamespace("default").withName("settings").require();
      settings.setData(Map.of("color", color));
      try {
        return client.resource(settings).update();
      } catch (KubernetesClientException error) {
        if (error.getCode() != 409) throw error;
      }
    }
  }

  @BeforeEach
  void open(Cluster cluster) {
    cluster.apply(Path.of("src/test/resources/shop.yaml"));
  }

  @Test
  void scales(Cluster cluster, KubernetesClient client) {
    var shop = client.apps().deployments().inNamespace("default").withName("shop");
    shop.scale(3);
    cluster.await("deployment/shop", "ready");
    assertEquals(3, shop.get().getStatus().getReadyReplicas());
  }

  @Test
  void paintSurvivesConflicts(Cluster cluster, KubernetesClient client) {
    cluster.fault("verb=update", "resource=configmaps", "error=409", "times=2");
    assertEquals(Map.of("color", "red"), paint(client, "red").getData());
    assertEquals(3, cluster.requests("verb=update", "resource=configmaps"));
  }

  @Test
  void paintSaysWhenTheSettingsAreGone(KubernetesClient client) {
    client.configMaps().inNamespace("default").withName("settings").delete();
    assertThrows(ResourceNotFoundException.class, () -> paint(client, "red"));
  }
}
