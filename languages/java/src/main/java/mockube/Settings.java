package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The settings of all tests, from system properties or junit-platform.properties. JUnit's own view of them does not
 * exist yet when the redirect starts.
 */
final class Settings {
  private static final Properties FILE = loadFile();
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\S)+");
  private static final Duration DEFAULT_WAIT_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration DEFAULT_START_TIMEOUT = Duration.ofSeconds(60);

  private Settings() {}

  static boolean redirects() {
    String value = get("mockube.redirect", "true");
    if (value.matches("(?i)true|false")) return Boolean.parseBoolean(value);
    throw new MockubeException("mockube.redirect must be true or false, but is \"" + value + "\"");
  }

  static String command() {
    return get("mockube.command", System.getenv().getOrDefault("MOCKUBE_COMMAND", ""));
  }

  static List<String> args() {
    return words(get("mockube.args", ""));
  }

  static List<String> manifests() {
    return words(get("mockube.manifests", ""));
  }

  /** As in cluster/time/wait-timeout.ts. */
  static Duration waitTimeout() {
    return duration("mockube.waitTimeoutMs", "MOCKUBE_WAIT_TIMEOUT_MS", DEFAULT_WAIT_TIMEOUT);
  }

  static Duration startTimeout() {
    return duration("mockube.startTimeoutMs", "MOCKUBE_START_TIMEOUT_MS", DEFAULT_START_TIMEOUT);
  }

  private static Duration duration(String property, String variable, Duration fallback) {
    String value = get(property, System.getenv().getOrDefault(variable, ""));
    if (value.isEmpty()) return fallback;
    if (value.matches("\\d{1,18}")) return Duration.ofMillis(Math.min(Long.parseLong(value), Integer.MAX_VALUE));
    throw new MockubeException(
        property + " or " + variable + " must be a number of milliseconds, but is \"" + value + "\"");
  }

  /** Splits text at spaces outside quotes. */
  static List<String> words(String text) {
    return WORD.matcher(text).results().map(word -> word.group().replaceAll("([\"'])(.*?)\\1", "$2")).toList();
  }

  private static String get(String name, String fallback) {
    return System.getProperty(name, FILE.getProperty(name, fallback)).strip();
  }

  private static Properties loadFile() {
    Properties properties = new Properties();
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try (InputStream file = loader.getResourceAsStream("junit-platform.properties")) {
      if (file == null) return properties;
      // A byte order mark would become part of the first name.
      properties.load(new StringReader(new String(file.readAllBytes(), UTF_8).replace("\uFEFF", "")));
      return properties;
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
