/** Runs the recipe without mounts from docs/operators.md, with a script in place of the manager. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { pod } from "../fixtures.js";

const GUIDE = path.join(import.meta.dirname, "../../../docs/operators.md");
const CERTIFICATES = "/tmp/k8s-webhook-server/serving-certs";
const MANAGER = `#!/bin/sh
cat "\${1#--webhook-cert-path=}/tls.crt"
shift
printf '[%s]' "$@"
echo
`;

it("turns off leader election after the container's arguments, and finds the certificate without mounts", async () => {
  const [, recipe = ""] = /^### Without mounts$.*?```yaml\n(.*?)```/ms.exec(readFileSync(GUIDE, "utf8")) ?? [];
  const project = mkdtempSync(path.join(inject("scratch"), "kubebuilder-"));
  const config = path.join(project, "mockube.yaml");
  writeFileSync(config, recipe);
  mkdirSync(path.join(project, "bin"));
  writeFileSync(path.join(project, "bin/manager"), MANAGER, { mode: 0o755 });
  const cluster = await startCluster({ config });
  onTestFinished(() => cluster.stop());

  await cluster.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "webhook" },
    stringData: { "tls.crt": "certificate\n" },
  });
  const manager = {
    image: "example.com/project:v0.0.1",
    command: ["/manager"],
    args: [`--webhook-cert-path=${CERTIFICATES}`, "--leader-elect", "--title=two words"],
    volumeMounts: [{ name: "certs", mountPath: CERTIFICATES }],
  };
  const volumes = [{ name: "certs", secret: { secretName: "webhook" } }];
  await cluster.apply(pod("manager", manager, { restartPolicy: "Never", volumes }));

  await expect
    .poll(() => cluster.logs("pod/manager"))
    .toBe("certificate\n[--leader-elect][--title=two words][--leader-elect=false]\n");
});
