package mockube;

import static mockube.Support.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureTest {

  @Test
  void addsTheReportToAFailure() {
    Throwable failure = failureOf(Failing.class);
    assertEquals("the shop is closed", failure.getMessage());
    assertContains("far fits no node", failure.getSuppressed()[0].getMessage());
  }

  @Test
  void keepsTheFailureOfATestThatStoppedItsCluster() {
    Throwable failure = failureOf(Stopping.class);
    assertEquals("the shop is closed", failure.getMessage());
    assertEquals(List.of(), List.of(failure.getSuppressed()));
  }

  @Test
  void namesAMissingManifest() {
    assertContains("absent.yaml", failureOf(MissingManifest.class).getMessage());
  }

  @Test
  void rejectsAConstructorParameter() {
    assertContains("@BeforeEach", failureOf(WithConstructor.class).getMessage());
  }

  private static Throwable failureOf(Class<?> sample) {
    var failures = Runner.run(sample.getName(), Map.of()).getFailures();
    assertEquals(1, failures.size());
    return failures.getFirst().getException();
  }

  @Mockube
  static class Failing {
    @Test
    void fails(Cluster cluster) {
      cluster.apply("""
          {apiVersion: v1, kind: Pod, metadata: {name: far},
           spec: {nodeSelector: {zone: mars}, containers: [{name: main, image: nginx}]}}""");
      cluster.settle();
      throw new AssertionError("the shop is closed");
    }
  }

  @Mockube
  static class Stopping {
    @Test
    void fails(Cluster cluster) {
      cluster.close();
      throw new AssertionError("the shop is closed");
    }
  }

  @Mockube(manifests = "absent.yaml")
  static class MissingManifest {
    @Test
    void neverRuns() {}
  }

  @Mockube
  static class WithConstructor {
    WithConstructor(Cluster cluster) {}

    @Test
    void neverRuns() {}
  }
}
