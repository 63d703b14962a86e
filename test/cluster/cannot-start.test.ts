/** A pod whose server cannot start is not Ready, even if no client ever connects to it. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ dnsPort: false, clock: "manual", environment: "none", nodes: 1 });
});
afterAll(() => cluster.stop());

const NGINX = { name: "a", image: "nginx" };
const apply = (name: string, spec: object): Promise<unknown> =>
  cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec });
const readyOf = async (name: string): Promise<readonly boolean[]> =>
  (await cluster.get(`pod/${name}`)).status?.containerStatuses?.map(({ ready }) => ready) ?? [];

it.each<[string, boolean, object]>([
  ["user", false, { securityContext: { runAsUser: 1000 }, containers: [NGINX] }],
  ["own-user", false, { containers: [{ ...NGINX, securityContext: { runAsUser: 1000 } }] }],
  ["read-only", false, { containers: [{ ...NGINX, securityContext: { readOnlyRootFilesystem: true } }] }],
  ["typo", false, { containers: [{ ...NGINX, command: ["ngnix"] }] }],
  ["root", true, { securityContext: { runAsUser: 0 }, containers: [NGINX] }],
  [
    "hardened",
    true,
    {
      securityContext: { runAsUser: 101 },
      volumes: ["cache", "run"].map((name) => ({ name, emptyDir: {} })),
      containers: [
        {
          ...NGINX,
          securityContext: { readOnlyRootFilesystem: true },
          volumeMounts: [
            { name: "cache", mountPath: "/var/cache/nginx" },
            { name: "run", mountPath: "/var/run" },
          ],
        },
      ],
    },
  ],
  [
    "read-only-volume",
    false,
    {
      volumes: [{ name: "cache", emptyDir: {} }],
      containers: [
        {
          ...NGINX,
          securityContext: { runAsUser: 101 },
          volumeMounts: [{ name: "cache", mountPath: "/var/cache/nginx", readOnly: true }],
        },
      ],
    },
  ],
])("simulates nginx's startup checks for pod %s (ready: %s)", async (name, isReady, spec) => {
  await apply(name, spec);
  await cluster.settle();
  expect(await readyOf(name)).toEqual([isReady]);
});

it.each<[string, readonly object[], readonly boolean[]]>([
  ["two-servers", [NGINX, { name: "b", image: "httpd" }], [true, false]],
  [
    "other-ports",
    [NGINX, { name: "b", image: "redis" }, { name: "c", image: "nginxinc/nginx-unprivileged" }],
    [true, true, true],
  ],
])("fails a container only if its port is in use within the pod: %s", async (name, containers, ready) => {
  await apply(name, { containers });
  await cluster.settle();
  expect(await readyOf(name)).toEqual(ready);
});

it("fails a second hostNetwork pod that binds the same port", async () => {
  for (const name of ["first", "second"]) {
    await apply(name, { hostNetwork: true, containers: [{ name: "a", image: "httpd" }] });
    await cluster.settle();
  }
  expect([await readyOf("first"), await readyOf("second")]).toEqual([[true], [false]]);
  expect(await cluster.logs("pod/second", { previous: true })).toContain("could not bind to address 0.0.0.0:80\n");
});
