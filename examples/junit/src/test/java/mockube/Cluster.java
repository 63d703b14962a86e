package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A mockube cluster. This class needs only the JDK: create clients from the {@code kubeconfig}. Responses are JSON. Errors are
 * IllegalStateExceptions with the message of the cluster.
 */
public record Cluster(String url, String token, String kubeconfig, HttpClient http, Runnable end) implements AutoCloseable {

  /** An isolated copy, in about a millisecond. */
  public Cluster fork() {
    // a long idle timeout, so that the fork survives a debugging session
    String response = ask("POST", "forks", BodyPublishers.noBody(), "idle=24h");
    Runnable end = () -> ask("DELETE", "forks", BodyPublishers.noBody(), "id=" + text(response, "id"));
    // forks have the certificate authority of their origin
    return new Cluster(text(response, "url"), text(response, "token"), text(response, "kubeconfig"), http, end);
  }

  @Override
  public void close() {
    end.run();
  }

  /** Creates objects, or changes them to what the file says. A misspelt field is an error, and then nothing is applied. */
  public void apply(Path manifests) {
    try {
      ask("POST", "load", BodyPublishers.ofFile(manifests));
    } catch (IOException error) {
      throw new IllegalStateException("There is no file " + manifests.toAbsolutePath(), error);
    }
  }

  public void apply(String manifests) {
    ask("POST", "load", BodyPublishers.ofString(manifests));
  }

  /** Waits until an object is ready, available, complete, failed, running, bound, created, deleted or condition=TYPE: {@code await("deployment/shop", "ready")}. */
  public String await(String object, String until) {
    return ask("POST", "wait", BodyPublishers.noBody(), "object=" + object, "for=" + until);
  }

  /** Advances the clock, and runs all timers that are due. The server must have been started with {@code --clock manual}. */
  public void advance(Duration by) {
    ask("POST", "clock/advance", BodyPublishers.noBody(), "by=" + by.toMillis() + "ms");
  }

  /** Injects a fault: {@code fault("verb=update", "resource=configmaps", "error=409", "times=2")}. */
  public void fault(String... options) {
    ask("POST", "faults", BodyPublishers.noBody(), options);
  }

  /** How many requests clients have made so far: {@code requests("verb=update", "resource=configmaps")}. */
  public long requests(String... selection) {
    // each audit event has one ID field; quotes inside strings are escaped, so they cannot match
    return Pattern.compile("(?<!\\\\)\"auditID\":").matcher(ask("GET", "requests/recorded", BodyPublishers.noBody(), selection)).results().count();
  }

  private String ask(String method, String route, BodyPublisher body, String... query) {
    String words = Stream.of(query).map(Cluster::encoded).collect(Collectors.joining("&"));
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/mockube/" + route + "?" + words))
        .method(method, body)
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/yaml")
        .build();
    try {
      var answer = http.send(request, BodyHandlers.ofString());
      if (answer.statusCode() >= 400) throw new IllegalStateException(text(answer.body(), "message"));
      return answer.body();
    } catch (IOException error) {
      throw new IllegalStateException("The cluster did not answer", error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(error);
    }
  }

  private static String encoded(String pair) {
    int at = pair.indexOf('=');
    return pair.substring(0, at + 1) + URLEncoder.encode(pair.substring(at + 1), UTF_8);
  }

  /** Reads a string field of a flat JSON object. */
  private static String text(String json, String name) {
    String found = Pattern.compile("\"" + name + "\":\\s*\"((?:[^\"\\\\]|\\\\.)*+)\"").matcher(json).results().findFirst().map(match -> match.group(1)).orElse(json);
    return Pattern.compile("\\\\(?:u(....)|(.))").matcher(found).replaceAll(Cluster::character);
  }

  private static String character(MatchResult escape) {
    char character = escape.group(1) != null ? (char) Integer.parseInt(escape.group(1), 16) : switch (escape.group(2).charAt(0)) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'b' -> '\b';
      case 'f' -> '\f';
      default -> escape.group(2).charAt(0);
    };
    return Matcher.quoteReplacement(String.valueOf(character));
  }

  /** Trusts only this CA certificate (PEM). */
  static HttpClient trusting(String ca) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry("mockube", CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(ca.getBytes(UTF_8))));
      TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return HttpClient.newBuilder().sslContext(context).build();
    } catch (GeneralSecurityException | IOException error) {
      throw new IllegalStateException(error);
    }
  }
}
