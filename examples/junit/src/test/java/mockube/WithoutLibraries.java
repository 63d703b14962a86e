package mockube;

import java.nio.file.Path;
import java.time.Duration;

/** Tries all that needs no library: {@code javac -d out src/test/java/mockube/{Server,Cluster,WithoutLibraries}.java && java -cp out mockube.WithoutLibraries}. */
final class WithoutLibraries {
  public static void main(String[] args) {
    try (Server server = Server.start("--clock", "manual")) {
      server.cluster().apply(Path.of("src/test/resources/shop.yaml"));
      try (Cluster first = server.cluster().fork(); Cluster second = server.cluster().fork()) {
        first.apply("{ apiVersion: v1, kind: ConfigMap, metadata: { name: own }, data: { text: \"a \\\"quote\\\"\" } }");
        expect(first.await("configmap/own", "created").contains("a \\\"quote\\\""), "an object is there when it was applied");
        expect(first.await("deployment/shop", "ready").matches("(?s).*\"readyReplicas\":\\s*1\\b.*"), "a fork has what its origin has");
        first.advance(Duration.ofMinutes(5));
        expect(failure(() -> second.await("configmap/own", "nice")).startsWith("cannot wait for a ConfigMap to be \"nice\"."), "errors are those of the cluster");
        expect(failure(() -> second.await("configmap/own", "created")).contains("there is no such object"), "forks do not see each other");
        expect(failure(() -> second.fault("error=9")).startsWith("error must be a whole number"), "a wrong fault is an error");
        expect(second.requests("resource=configmaps") == 0, "what mockube does itself is no request of a client");
      }
      expect(failure(() -> Server.start("--nodes", "many")).startsWith("mockube did not start. Its output:"), "a wrong flag is an error");
    }
    System.out.println("mockube works without libraries");
  }

  private static String failure(Runnable act) {
    try {
      act.run();
      return "";
    } catch (IllegalStateException error) {
      return error.getMessage();
    }
  }

  private static void expect(boolean holds, String what) {
    if (!holds) throw new AssertionError("This should be so, and is not: " + what);
  }
}
