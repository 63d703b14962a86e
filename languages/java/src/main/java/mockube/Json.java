package mockube;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSerializer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * An immutable JSON value, such as a Kubernetes object: {@code shop.get("status", "readyReplicas").asInt()}. The API
 * omits most empty fields, so a missing value reads as "", 0, false or an empty list.
 */
public final class Json {
  private static final Gson GSON = new GsonBuilder()
      // A null in a merge patch removes the field.
      .serializeNulls()
      .registerTypeAdapter(Json.class, (JsonSerializer<Json>) (json, _, _) -> json.value)
      .create();

  private final JsonElement value;

  private Json(JsonElement value) {
    this.value = value == null ? JsonNull.INSTANCE : value;
  }

  public static Json parse(String text) {
    return new Json(JsonParser.parseString(text));
  }

  /** Converts maps, lists, strings, numbers and booleans. For a fabric8 model, use {@link Fabric8#toJson}. */
  public static Json of(Object value) {
    return new Json(GSON.toJsonTree(value));
  }

  /** Follows a path of field names. */
  public Json get(String... path) {
    JsonElement found = value;
    for (String name : path) found = found instanceof JsonObject object ? object.get(name) : null;
    return new Json(found);
  }

  public boolean isPresent() {
    return !value.isJsonNull();
  }

  public String asText() {
    return isPresent() ? value.getAsString() : "";
  }

  public int asInt() {
    return Math.toIntExact(asLong());
  }

  public long asLong() {
    return isPresent() ? value.getAsLong() : 0;
  }

  public boolean asBoolean() {
    return isPresent() && value.getAsBoolean();
  }

  public List<Json> asList() {
    List<Json> items = new ArrayList<>();
    if (isPresent()) value.getAsJsonArray().forEach(item -> items.add(new Json(item)));
    return Collections.unmodifiableList(items);
  }

  public Map<String, Json> asMap() {
    Map<String, Json> fields = new LinkedHashMap<>();
    if (isPresent()) value.getAsJsonObject().keySet().forEach(name -> fields.put(name, get(name)));
    return Collections.unmodifiableMap(fields);
  }

  String text(String... path) {
    return get(path).asText();
  }

  <T> List<T> list(String name, Function<Json, T> convert) {
    return get(name).asList().stream().map(convert).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Json json && value.equals(json.value);
  }

  @Override
  public int hashCode() {
    // Gson's hash of a number depends on whether it was parsed.
    return JsonParser.parseString(toString()).hashCode();
  }

  /** Returns the JSON text. */
  @Override
  public String toString() {
    return value.toString();
  }
}
