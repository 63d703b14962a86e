package mockube;

import static mockube.Support.assertContains;
import static mockube.Support.assertFails;
import static mockube.Support.names;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs languages/scenarios.json, whose format is described in test/testing/scenarios.system.test.ts. */
class ScenariosTest {
  private static final String TIMEOUT_PROPERTY = "mockube.waitTimeoutMs";

  @TestFactory
  Stream<DynamicTest> scenarios() throws IOException {
    return Json.parse(Files.readString(Path.of("../scenarios.json"))).asList().stream()
        .map(scenario -> DynamicTest.dynamicTest(scenario.text("name"), () -> play(scenario)));
  }

  private static void play(Json scenario) {
    List<String> flags = new ArrayList<>();
    scenario.get("options").asMap().forEach((name, value) ->
        flags.add("--" + name.replace("Version", "-version") + "=" + value.asText()));
    // Java can change only the environment of a child process.
    ProcessBuilder child = new ProcessBuilder();
    scenario.get("env").asMap().forEach((name, value) -> child.environment().put(name, value.asText()));
    try (Cluster cluster = Origins.get(flags).fork()) {
      Map<String, String> env = cluster.configure(child).environment();
      for (Json step : scenario.get("steps").asList()) {
        verify(step, () -> String.valueOf(call(cluster, env, step.list("call", Json::asText))));
      }
    } finally {
      System.clearProperty(TIMEOUT_PROPERTY);
    }
  }

  private static void verify(Json step, Supplier<String> call) {
    if (step.get("fails").isPresent()) {
      assertFails(MockubeException.class, inJava(step.get("fails")), call::get);
      return;
    }
    String result = call.get();
    if (step.get("returns").isPresent()) assertEquals(inJava(step.get("returns")), result, step.toString());
    if (step.get("contains").isPresent()) assertContains(inJava(step.get("contains")), result);
  }

  private static String inJava(Json expected) {
    return expected.get("java").isPresent() ? expected.text("java") : expected.asText();
  }

  private static Object call(Cluster cluster, Map<String, String> env, List<String> words) {
    String arg = words.size() > 1 ? words.get(1) : "";
    return switch (words.get(0)) {
      case "setenv" -> {
        assertEquals("MOCKUBE_WAIT_TIMEOUT_MS", arg);
        yield System.setProperty(TIMEOUT_PROPERTY, words.get(2));
      }
      case "getenv" -> env.getOrDefault(arg, "").replace(cluster.kubeconfigFile().toString(), "the cluster's kubeconfig");
      case "apply" -> cluster.apply(arg);
      case "wait" -> cluster.await(arg, words.get(2));
      case "get" -> cluster.get(arg);
      case "list" -> names(cluster.list(arg));
      case "delete" -> withoutResult(() -> cluster.delete(arg));
      case "startDelete" -> withoutResult(() -> cluster.delete(arg, Option.noWait()));
      case "settle" -> withoutResult(cluster::settle);
      case "waitForHits" -> withoutResult(() -> cluster.fault("error=500").awaitHits(1));
      case "diagnose" -> cluster.diagnose();
      case "advance" ->
          Duration.between(cluster.now(), cluster.advance(Duration.ofMillis(Long.parseLong(arg)))).toMillis();
      case "events" ->
          join(cluster.events(arg), event -> event.type() + " " + event.reason() + " " + ref(event.involvedObject()));
      case "why" -> {
        Explanation why = cluster.why(arg);
        yield join(why.reasons(), reason -> reason.by() + " " + ref(reason.about())) + "\n" + why.text();
      }
      case "check" -> {
        CheckReport report = cluster.check();
        String findings = join(report.findings(), finding -> finding.code() + " " + ref(finding.object()));
        yield "passed: " + report.passed() + ", findings: " + findings + "\n" + report.text();
      }
      case "fetch" -> {
        Response response = cluster.fetch(arg);
        yield response.status() + " " + response.headers().firstValue("Content-Type").orElse("") + " " + response.text();
      }
      case "user" -> {
        User user = cluster.user(arg, Option.group(words.get(2)));
        yield user.name() + " " + String.join(",", user.groups()) + " " + user.kubeconfig().contains(cluster.url());
      }
      default -> throw new AssertionError("unknown call " + words);
    };
  }

  private static String withoutResult(Runnable call) {
    call.run();
    return "";
  }

  private static <T> String join(List<T> items, Function<T, String> format) {
    return items.stream().map(format).collect(Collectors.joining(","));
  }

  private static String ref(ObjectRef object) {
    return object.kind() + "/" + object.name();
  }
}
