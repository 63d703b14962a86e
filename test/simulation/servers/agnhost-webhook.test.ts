import { connect } from "node:tls";
import { describe, expect, it } from "vitest";
import { generateCertificates } from "../../../server/auth/ca.js";
import {
  type AdmissionRequest,
  addSidecar,
  admitAttach,
  admitConfigMaps,
  admitCrd,
  admitPods,
  mutatePods,
} from "../../../simulation/servers/agnhost/webhook/verdicts.js";
import { cluster } from "../containers.js";

const IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.63.0";

/** An AdmissionRequest, for pods by default. */
const asked = (more: Partial<AdmissionRequest>, resource = "pods", group = ""): AdmissionRequest => ({
  uid: "1",
  resource: { group, version: "v1", resource },
  operation: "CREATE",
  ...more,
});
const pod = (name: string, containers: readonly string[], labels = {}) => ({
  metadata: { name, labels },
  spec: { containers: containers.map((container) => ({ name: container })) },
});

describe("agnhost as a webhook", () => {
  it.each([
    ["allows an ordinary pod", admitPods(asked({ object: pod("a", ["b"]) })), undefined, true],
    [
      "lists all reasons for denying a pod",
      admitPods(asked({ object: pod("a", ["webhook-disallow"], { "webhook-e2e-test": "webhook-disallow" }) })),
      "the pod contains unwanted label; the pod contains unwanted container name;",
      false,
    ],
    ["denies a resource other than pods", admitPods(asked({}, "nodes")), "expect resource to be { v1 pods}", false],
    [
      "allows an ordinary CRD",
      admitCrd(asked({ object: { metadata: {} } }, "customresourcedefinitions", "apiextensions.k8s.io")),
      undefined,
      true,
    ],
    [
      "denies a resource other than CRDs",
      admitCrd(asked({})),
      "expect resource to be one of [{apiextensions.k8s.io v1beta1 customresourcedefinitions}, {apiextensions.k8s.io v1 customresourcedefinitions}] but got { v1 pods}",
      false,
    ],
    [
      "denies attaching to the test pod",
      admitAttach(
        asked({
          name: "to-be-attached-pod",
          subResource: "attach",
          object: { stdin: true, container: "container1" } as never,
        }),
      ),
      "attaching to pod 'to-be-attached-pod' is not allowed",
      false,
    ],
    [
      "denies sidecar injection without an image",
      addSidecar("")(asked({})),
      "No image specified by the sidecar-image parameter",
      false,
    ],
  ])("%s", (_what, verdict, message, allowed) => {
    expect(verdict).toMatchObject({ allowed, ...(message === undefined ? {} : { status: { message } }) });
  });

  it("mutates only the test pod and ignores unexpected resources", () => {
    const patched = mutatePods(asked({ object: pod("webhook-to-be-mutated", []) }));
    expect(JSON.parse(Buffer.from(patched?.patch ?? "", "base64").toString())).toMatchObject([
      { op: "add", path: "/spec/initContainers" },
    ]);
    expect(mutatePods(asked({ object: pod("another", []) }))).toEqual({ allowed: true });
    expect([mutatePods(asked({}, "nodes")), admitConfigMaps(asked({}))]).toEqual([undefined, undefined]);
  });

  it("serves the given certificate, and exits if it is missing or invalid", async () => {
    const { start, containers } = cluster();
    const [own, other] = await Promise.all([1, 2].map(() => generateCertificates(["hook"], [], Date.now())));
    const file = (path: string, text: string) => ({ path, source: { kind: "file", content: () => text } as const });
    const mounts = [
      file("/tls.crt", own.server.cert),
      file("/tls.key", own.server.key),
      file("/other.key", other.server.key),
      file("/empty", ""),
    ];
    const args = (cert: string, key: string) => ["webhook", `--tls-cert-file=${cert}`, `--tls-private-key-file=${key}`];
    const outputs: string[] = [];
    for (const [cert, key] of [
      ["", ""],
      ["/empty", "/tls.key"],
      ["/tls.crt", "/other.key"],
    ] as const) {
      const { container, error } = start({ image: IMAGE, mounts, args: args(cert, key) });
      expect(await container.exited).toBe(255);
      outputs.push(error.text.replace(/^.*\] /, ""));
    }
    expect(outputs).toEqual([
      "open : no such file or directory\n",
      "tls: failed to find any PEM data in certificate input\n",
      "tls: private key does not match public key\n",
    ]);
    await start({ image: IMAGE, mounts, args: args("/tls.crt", "/tls.key") }).container.whenIdle();
    const socket = connect({
      socket: await containers.connect("10.244.1.2", 443),
      ca: own.ca.cert,
      servername: "hook",
    });
    socket.write("GET /readyz HTTP/1.1\r\nHost: hook\r\nConnection: close\r\n\r\n");
    expect(Buffer.concat(await socket.toArray()).toString()).toMatch(/^HTTP\/1\.1 200 OK\r\n.*\r\nok$/s);
  });
});
