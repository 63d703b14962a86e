/** The ServiceAccount and RuntimeClass admission plugins, on pods with invalid references. */
import { describe, expect, it } from "vitest";
import { CORE_DEFAULT, STRATEGIC, useTestServer } from "./support.js";

const { request, create: createObject } = useTestServer();
const main = { name: "main", image: "shop/api:3" };
const create = (spec: object, metadata: object = {}) =>
  request("post", `${CORE_DEFAULT}/pods?dryRun=All`, {
    body: { metadata: { name: "web", ...metadata }, spec: { containers: [main], ...spec } },
  });

describe("a mirror pod", () => {
  const createMirror = (spec: object) =>
    create({ nodeName: "node-0", ...spec }, { annotations: { "kubernetes.io/config.mirror": "1" } });

  it.each([
    ["imagePullSecrets", { imagePullSecrets: [{ name: "keys" }] }],
    [
      "an init container's envFrom",
      { initContainers: [{ ...main, name: "init", envFrom: [{ secretRef: { name: "keys" } }] }] },
    ],
    ["a projected volume", { volumes: [{ name: "v", projected: { sources: [{ secret: { name: "keys" } }] } }] }],
    [
      "a CSI volume",
      { volumes: [{ name: "v", csi: { driver: "example.com", nodePublishSecretRef: { name: "keys" } } }] },
    ],
  ])("may not reference a Secret in %s", async (_name, spec) => {
    expect((await createMirror(spec)).body.message).toBe(
      'pods "web" is forbidden: a mirror pod may not reference secrets',
    );
  });

  it("may not have resource claims", async () => {
    const { body } = await createMirror({ resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] });
    expect(body.message).toBe('Pod "web" is invalid: []: Forbidden: static pods do not support resource claims');
  });
});

it.each([
  [
    "a slash in serviceAccountName",
    { serviceAccountName: "a/b" },
    403,
    `default/a/b: invalid resource name "a/b": [may not contain '/']`,
  ],
  [
    "an empty runtimeClassName",
    { serviceAccountName: "robot", runtimeClassName: "" },
    500,
    "resource name may not be empty",
  ],
  [
    "the runtimeClassName '..'",
    { serviceAccountName: "robot", runtimeClassName: ".." },
    500,
    `invalid resource name "..": [may not be '..']`,
  ],
])("rejects a pod with %s, with client-go's message", async (_name, spec, code, message) => {
  await request("post", `${CORE_DEFAULT}/serviceaccounts`, { body: { metadata: { name: "robot" } } });
  expect((await create(spec)).body).toMatchObject({ code, message: expect.stringContaining(message) });
});

it("an ephemeral container may only use the mountable Secrets of the service account", async () => {
  await createObject(`${CORE_DEFAULT}/serviceaccounts`, {
    metadata: { name: "strict", annotations: { "kubernetes.io/enforce-mountable-secrets": "true" } },
    secrets: [{ name: "own" }],
  });
  await createObject(`${CORE_DEFAULT}/pods`, {
    metadata: { name: "app" },
    spec: { serviceAccountName: "strict", containers: [main] },
  });
  const debug = async (name: string) => {
    const body = { spec: { ephemeralContainers: [{ ...main, name, envFrom: [{ secretRef: { name } }] }] } };
    return (await request("patch", `${CORE_DEFAULT}/pods/app/ephemeralcontainers`, { body, type: STRATEGIC })).code;
  };
  expect([await debug("other"), await debug("own")]).toEqual([403, 200]);
});
