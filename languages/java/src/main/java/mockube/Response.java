package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of {@link Cluster#fetch}. {@code url} is the one after redirects. */
public record Response(int status, String url, HttpHeaders headers, byte[] body) {

  static Response from(Json json) {
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Json header : json.get("headers").asList()) {
      headers.computeIfAbsent(header.text("name"), _ -> new ArrayList<>()).add(header.text("value"));
    }
    return new Response(
        json.get("status").asInt(),
        json.text("url"),
        HttpHeaders.of(headers, (_, _) -> true),
        Base64.getDecoder().decode(json.text("body")));
  }

  /** Decodes the body as UTF-8. */
  public String text() {
    return new String(body, UTF_8);
  }

  public Json json() {
    return Json.parse(text());
  }
}
