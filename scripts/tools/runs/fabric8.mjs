import { javaRun } from "../java.mjs";

export default javaRun({
  title: "Java client (fabric8)",
  does: "Applies a StatefulSet on the server, and follows it with an informer. Exec, upload, logs, port forwarding, metrics, scaling, a rollout, and eviction.",
  folder: "java/fabric8",
  jar: /^kubernetes-client-\d/,
  source: "Fabric8.java",
});
