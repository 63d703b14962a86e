package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubeapitest.KubeAPIServer;
import io.fabric8.kubeapitest.KubeAPIServerConfigBuilder;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An ordinary kube-api-test suite. Nothing in it refers to mockube. */
class SettingsTest {
  // Offline mode fails if the servers are missing, instead of downloading the real ones.
  static KubeAPIServer server =
      new KubeAPIServer(KubeAPIServerConfigBuilder.anAPIServerConfig().withOfflineMode(true).build());
  static KubernetesClient client;

  @BeforeAll
  static void start() {
    server.start();
    client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(server.getKubeConfigYaml())).build();
  }

  @AfterAll
  static void stop() {
    if (client != null) client.close();
    server.stop();
  }

  static ConfigMap settings(String name) {
    return new ConfigMapBuilder()
        .withNewMetadata().withName(name).withNamespace("default").endMetadata()
        .addToData("color", "blue")
        .build();
  }

  @Test
  void rejectsAStaleUpdate() {
    ConfigMap original = client.resource(settings("shop")).create();
    client.resource(original.edit().addToData("color", "red").build()).update();

    ConfigMap stale = original.edit().addToData("color", "green").build();
    assertEquals(409, assertThrows(KubernetesClientException.class, () -> client.resource(stale).update()).getCode());
    assertEquals("red", client.resource(original).get().getData().get("color"));
  }

  @Test
  void rejectsAnInvalidName() {
    ConfigMap invalid = settings("Shop_Settings");
    assertEquals(422, assertThrows(KubernetesClientException.class, () -> client.resource(invalid).create()).getCode());
  }
}
