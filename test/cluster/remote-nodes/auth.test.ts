import type { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { silentLog } from "../../../client/controller/context.js";
import { createClient } from "../../../client/index.js";
import { createKubeletAuth } from "../../../cluster/remote-nodes/auth.js";
import { MAX_ENTRIES, TtlCache } from "../../../cluster/remote-nodes/ttl-cache.js";
import type { Authenticator } from "../../../server/auth/authenticator.js";
import { rejectCredentials } from "../../../server/auth/authenticator.js";
import { createPipeline } from "../../server/pipeline/test-pipeline.js";

const jane = { name: "jane", groups: ["readers"] };
const authenticator: Authenticator = {
  authenticateRequest: () => jane,
  authenticateToken: (token, audiences) =>
    token === "janes" ? { user: jane, audiences } : rejectCredentials("unknown"),
};

it("delegates kubelet authentication and authorization to the API server", async () => {
  const { services, clock, create } = await createPipeline({ authenticator });
  const access = await createKubeletAuth(createClient(services), clock, silentLog);
  const asks = (authorization?: string) =>
    access.authenticator.authenticateRequest({ headers: { authorization }, socket: {} as Socket });
  expect(await asks("Bearer janes")).toMatchObject({ name: "jane", groups: ["readers", "system:authenticated"] });
  expect(await asks("Bearer stolen")).toBeUndefined();
  expect(await asks()).toMatchObject({ name: "system:anonymous" });

  const metrics = {
    user: jane,
    verb: "get",
    group: "",
    resource: "nodes",
    subresource: "metrics",
    name: "n",
    namespace: "",
  };
  expect(await access.authorizer.authorize(metrics)).toEqual({ allowed: false });
  const rules = [{ apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] }];
  await create("clusterroles/metrics", { metadata: { name: "metrics" }, rules });
  const subjects = [{ kind: "Group", apiGroup: "rbac.authorization.k8s.io", name: "readers" }];
  await create("clusterrolebindings/metrics", {
    metadata: { name: "metrics" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "metrics" },
    subjects,
  });
  // a denial is cached for 30 seconds
  expect(await access.authorizer.authorize(metrics)).toEqual({ allowed: false });
  clock.advance(30_000);
  expect(await access.authorizer.authorize(metrics)).toEqual({ allowed: true });
  expect(await access.authorizer.authorize({ ...metrics, subresource: "proxy" })).toEqual({ allowed: false });
  access.stop();
});

it("warns about invalid client CAs, but not about a network error while fetching them", async () => {
  const { clock } = await createPipeline();
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (_: object, message: string) => void warnings.push(message) };
  const start = async (get: () => Promise<unknown>) =>
    (await createKubeletAuth({ resource: () => ({ get }) } as never, clock, log)).stop();
  await start(() => Promise.reject(new Error("timeout")));
  expect(warnings).toEqual([]);
  await start(async () => ({ data: { "client-ca-file": "not a certificate" } }));
  expect(warnings).toEqual(["cannot update the client CAs"]);
});

it("stops refreshing the client CAs if it is stopped during a refresh", async () => {
  const { clock } = await createPipeline();
  const get = vi.fn(async () => ({}));
  const auth = await createKubeletAuth({ resource: () => ({ get }) } as never, clock, silentLog);
  clock.advance(60_000);
  expect(get).toHaveBeenCalledTimes(2);
  auth.stop();
  await nextTurn();
  clock.advance(60_000);
  expect(get).toHaveBeenCalledTimes(2);
});

it("caches a bounded number of results and no failures", async () => {
  let asked = 0;
  const known = new TtlCache<number>(() => 0);
  const review = async (): Promise<number> => ++asked;
  expect(await Promise.all([known.getOrLoad("a", review, 10), known.getOrLoad("a", review, 10)])).toEqual([1, 1]);
  await expect(known.getOrLoad("b", () => Promise.reject(new Error("no answer")), 10)).rejects.toThrow("no answer");
  expect(await known.getOrLoad("b", review, 10)).toBe(2);
  for (let i = 0; i < MAX_ENTRIES; i++) await known.getOrLoad(String(i), review, 10);
  expect(await known.getOrLoad("a", review, 10)).toBe(MAX_ENTRIES + 3);
});
