import { javaRun } from "../java.mjs";

export default javaRun({
  title: "Java client (fabric8)",
  does: "Server-side apply, informers, exec, upload, logs, port forwarding, metrics, scaling, rollout and eviction.",
  folder: "java/fabric8",
  jar: /^kubernetes-client-\d/,
  source: "Fabric8.java",
});
