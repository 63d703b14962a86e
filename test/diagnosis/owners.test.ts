/** The fixes of Helm releases and kustomizations are followed with the real tools in advice/cases/owners.ts. */
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { apply, edited, Release, withMetadata } from "./data/support.js";
import { server } from "./network-support.js";
import { claim, type Manifest, manifest, problems, secretVariable, start } from "./support.js";

const BROKEN = server({ image: "nginx:99.99" });
const OF_RELEASE = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
const ofFlux = (group: string) => ({
  labels: { [`${group}.toolkit.fluxcd.io/name`]: "apps", [`${group}.toolkit.fluxcd.io/namespace`]: "flux-system" },
});

async function fixOf(cluster: Cluster, object = "deployment/shop"): Promise<string | undefined> {
  const { causes, findings } = await cluster.why(object);
  return causes?.[0].fix ?? findings?.[0].fix;
}

async function startRelease(...objects: Manifest[]) {
  const cluster = await start();
  const release = new Release(cluster);
  await release.upgrade(...objects);
  return { cluster, release };
}

describe("the fix for a managed object", () => {
  it.each([
    [ofFlux("kustomize"), "the source of Flux's Kustomization flux-system/apps, and let Flux reconcile it"],
    [ofFlux("helm"), "the chart or the values of Flux's HelmRelease flux-system/apps, and let Flux reconcile it"],
    [
      { annotations: { "argocd.argoproj.io/tracking-id": "apps:apps/Deployment:default/shop" } },
      "the source of Argo CD's Application apps, and let Argo CD sync it",
    ],
  ])("names the source that its marks give: %j", async (marks, source) => {
    const cluster = await apply(await start(), withMetadata(BROKEN, marks));
    expect(await fixOf(cluster)).toBe(`correct the image's name or tag: change deployment/shop in ${source}`);
  });

  it("keeps its command if no release is left to upgrade the object", async () => {
    const cluster = await apply(await start(), withMetadata(BROKEN, { annotations: OF_RELEASE }));
    expect(await fixOf(cluster)).toContain("`kubectl set image");
  });

  it.each([
    ["the chart", true, /^resume the rollout: set spec.paused: false for deployment\/shop in the chart/],
    ["someone else", false, /^resume the rollout: `kubectl rollout resume/],
  ])("resumes a rollout that %s has paused", async (_, isInChart, expected) => {
    const pause = (object: Manifest) => edited(object, ({ spec }) => Object.assign(spec, { paused: true }));
    const { cluster } = await startRelease(isInChart ? pause(server()) : server());
    await cluster.patch("deployment/shop", { spec: { paused: true, template: { metadata: { labels: { a: "b" } } } } });
    await cluster.time.advance(5000);
    expect(await fixOf(cluster)).toMatch(expected);
  });

  it("leaves a role to the release that has removed it", async () => {
    const rbac = "rbac.authorization.k8s.io";
    const binding = manifest(`${rbac}/v1`, "RoleBinding", "reads", {
      roleRef: { apiGroup: rbac, kind: "Role", name: "reader" },
      subjects: [{ kind: "ServiceAccount", name: "default" }],
    });
    const { cluster, release } = await startRelease(manifest(`${rbac}/v1`, "Role", "reader"), binding);
    await release.upgrade(binding);
    expect(await fixOf(cluster, "rolebinding/reads")).toMatch(/^bring Role reader back in the chart [^`]*$/);
  });

  it("does not delete an immutable object that a generator replaces under a new name", async () => {
    const secret = manifest("v1", "Secret", "login-g5hk27bmt4", { immutable: true });
    const cluster = await apply(await start(), secret, server(secretVariable("login-g5hk27bmt4", "token")));
    expect(await fixOf(cluster)).toMatch(/; then change secret\/login-\w+ in the kustomization that generates it/);
  });

  it.each([
    ["a generated name that is gone", "login-g5hk27bmt4", []],
    ["the hash of an earlier content", "login-g5hk27bmt4", ["login-g5hk27bmt6"]],
    ["a misspelt generator", "logim", ["login-g5hk27bmt4"]],
  ])("leaves %s to the kustomization", async (_, name, existing) => {
    const secrets = existing.map((other) => manifest("v1", "Secret", other));
    const cluster = await apply(await start(), ...secrets, server(secretVariable(name, "token")));
    expect(await fixOf(cluster)).toMatch(/^let kustomize add the hash: refer to Secret login by [^`]*$/);
  });
});

describe("a claim that two Helm releases contain", () => {
  it("is a warning until one of them is uninstalled", async () => {
    const { cluster } = await startRelease(withMetadata(claim(), { namespace: "default" }));
    const other = new Release(cluster, "kube-public");
    await other.upgrade(withMetadata(claim(), { namespace: "default" }));
    expect(await problems(cluster, "within=0")).toMatchObject([
      { code: "SharedClaim", message: expect.stringMatching(/^Helm releases kube-public\/shop, shop each contain/) },
    ]);
    await cluster.delete("secret/shop.v1");
    expect(await problems(cluster, "within=0")).toEqual([]);
  });
});

it("does not say that a pod will get the new value of a Secret that an upgrade has removed", async () => {
  const reader = server(secretVariable("login", "token"));
  const { cluster, release } = await startRelease(
    manifest("v1", "Secret", "login", { stringData: { token: "abc" } }),
    reader,
  );
  await release.upgrade(reader);
  const { findings = [] } = await cluster.why("deployment/shop");
  expect(findings.map(({ code }) => code)).toEqual(["DanglingReference"]);
});
