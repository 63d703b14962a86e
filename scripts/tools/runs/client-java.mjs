import { javaRun } from "../java.mjs";

export default javaRun({
  title: "Java client (official)",
  does: "Create, informers, exec, copy, logs, port forwarding, metrics, protobuf, server-side apply and eviction.",
  folder: "java/client-java",
  jar: /^client-java-\d/,
  source: "Official.java",
});
