import { describe, expect, it } from "vitest";
import type { PodSecuritySettings } from "../../../api/kinds/podsecurity/settings.js";
import { POD_SECURITY_LABEL_PREFIX } from "../../../api/kinds/podsecurity/standards.js";
import { evaluatePodsInNamespace } from "../../../server/pipeline/admission/podsecurity/existing.js";
import { compilePodSecurityRules } from "../../../server/pipeline/admission/podsecurity/rules.js";
import type { DecisionServices, RequestContext } from "../../../server/pipeline/contracts/types.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

const labelled = (labels: Record<string, string | null>) => ({
  metadata: {
    labels: Object.fromEntries(Object.entries(labels).map(([key, value]) => [POD_SECURITY_LABEL_PREFIX + key, value])),
  },
});
const PRIVILEGED = { spec: { containers: [{ name: "c", image: "i", securityContext: { privileged: true } }] } };
const REFUSED =
  'violates PodSecurity "baseline:latest": privileged (container "c" must not set securityContext.privileged=true)';

/** A pipeline with a namespace `team` that has these labels. */
async function pipelineWith(labels: Record<string, string>, podSecurity?: PodSecuritySettings): Promise<TestPipeline> {
  const pipeline = await createPipeline({ admission: { podSecurity } });
  await pipeline.create("namespaces/team", labelled(labels));
  await pipeline.create("team:serviceaccounts/default", {});
  pipeline.warnings.length = 0;
  return pipeline;
}

/** The audit annotations of one request, without their prefix. */
async function notes(
  write: (changes: { annotate(key: string, value: string): void }) => Promise<unknown>,
): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  await write({
    annotate(key, value) {
      found[key.replace(POD_SECURITY_LABEL_PREFIX, "")] = value;
    },
  }).catch(() => {});
  return found;
}

describe("Pod Security: pods", () => {
  it("ignores the labels of a namespace that is newer than the request's policies", async () => {
    const pipeline = await pipelineWith({ enforce: "baseline" });
    await pipeline.create("team:pods/a", PRIVILEGED, { policiesAt: 1 });
    expect(pipeline.has("team:pods/a")).toBe(true);
  });

  it("enforces the level on create, ephemeral containers and image changes", async () => {
    const pipeline = await pipelineWith({ enforce: "baseline" });
    expect(await rejectionStatus(pipeline.create("team:pods/a", PRIVILEGED))).toMatchObject({
      code: 403,
      reason: "Forbidden",
      message: `pods "a" is forbidden: ${REFUSED}`,
      details: { name: "a", kind: "pods" },
    });
    const drawn = await rejectionStatus(
      pipeline.create("team:pods", { metadata: { generateName: "a-" }, ...PRIVILEGED }),
    );
    expect(drawn.message).toMatch(/^pods "a-[a-z0-9]{5}" is forbidden: violates/);
    await pipeline.create("team:pods/b", { spec: podSpec });
    const debug = { spec: { ephemeralContainers: [{ name: "d", image: "i", securityContext: { privileged: true } }] } };
    const strategic = "application/strategic-merge-patch+json";
    expect(
      (await rejectionStatus(pipeline.patch("team:pods/b/ephemeralcontainers", debug, strategic))).message,
    ).toContain('privileged (container "d"');

    await pipeline.create("pods/old", PRIVILEGED);
    await pipeline.patch("namespaces/default", labelled({ enforce: "baseline" }));
    await pipeline.patch("pods/old", { metadata: { labels: { a: "b" } } });
    const other = { spec: { containers: [{ name: "c", image: "j" }] } };
    expect((await rejectionStatus(pipeline.patch("pods/old", other, strategic))).message).toBe(
      `pods "old" is forbidden: ${REFUSED}`,
    );
  });

  it("enforces the level on pods created by controllers", async () => {
    const pipeline = await pipelineWith({ enforce: "baseline" });
    expect((await rejectionStatus(pipeline.create("team:pods/a", PRIVILEGED, { trusted: true }))).message).toContain(
      REFUSED,
    );
  });

  it("adds warnings and audit annotations", async () => {
    const pipeline = await pipelineWith({
      enforce: "baseline",
      "enforce-version": "v1.30",
      warn: "restricted",
      audit: "restricted",
    });
    const found = await notes((changes) => pipeline.create("team:pods/a", { spec: podSpec }, changes));
    expect(pipeline.warnings).toEqual([
      'would violate PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container "c" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "c" must set securityContext.capabilities.drop=["ALL"]), runAsNonRoot != true (pod or container "c" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "c" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
    ]);
    expect(found).toEqual({ "enforce-policy": "baseline:v1.30", "audit-violations": pipeline.warnings[0] });
    // a rejected pod gets no additional warning
    const refused = await notes((changes) => pipeline.create("team:pods/b", PRIVILEGED, changes));
    expect(refused["audit-violations"]).toMatch(/^would violate PodSecurity "restricted:latest": privileged \(/);
    expect(pipeline.warnings).toHaveLength(1);
    expect(await notes((changes) => pipeline.create("pods/c", PRIVILEGED, changes))).toEqual({
      "enforce-policy": "privileged:latest",
    });
  });
});

const template = { metadata: { labels: { a: "b" } }, ...PRIVILEGED };
const selector = { matchLabels: { a: "b" } };
const job = { template: { ...template, spec: { ...template.spec, restartPolicy: "Never" } } };
const TEMPLATES: Readonly<Record<string, object>> = {
  deployments: { spec: { selector, template } },
  replicasets: { spec: { selector, template } },
  statefulsets: { spec: { selector, template } },
  daemonsets: { spec: { selector, template } },
  replicationcontrollers: { spec: { selector: { a: "b" }, template } },
  podtemplates: { template },
  jobs: { spec: job },
  cronjobs: { spec: { schedule: "* * * * *", jobTemplate: { spec: job } } },
};

describe("Pod Security: pod templates", () => {
  it.each(Object.entries(TEMPLATES))("accepts violating %s with a warning", async (resource, body) => {
    const pipeline = await pipelineWith({ enforce: "baseline" });
    await pipeline.create(`team:${resource}/a`, body as Record<string, unknown>);
    expect(pipeline.warnings).toEqual([REFUSED.replace("violates", "would violate")]);
  });
});

describe("Pod Security: namespace labels", () => {
  it("rejects an invalid level unless the plugin is disabled", async () => {
    const pipeline = await createPipeline();
    const text = `metadata.labels[${POD_SECURITY_LABEL_PREFIX}enforce]: Invalid value: "x": must be one of privileged, baseline, restricted`;
    expect(await rejectionStatus(pipeline.create("namespaces/a", labelled({ enforce: "x" })))).toMatchObject({
      code: 422,
      message: `Namespace "a" is invalid: ${text}`,
    });
    expect((await rejectionStatus(pipeline.patch("namespaces/default", labelled({ enforce: "x" })))).message).toContain(
      text,
    );

    const unchecked = await createPipeline({ admission: { disable: ["PodSecurity"] } });
    await unchecked.create("namespaces/a", labelled({ enforce: "x" }));
    expect(unchecked.has("namespaces/a")).toBe(true);
  });

  it("warns about existing pods when enforcement is tightened", async () => {
    const pipeline = await pipelineWith({});
    const owner = (uid: string) => ({
      ownerReferences: [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: uid, uid, controller: true }],
    });
    for (const [name, metadata] of [
      ["b", {}],
      ["a", owner("1")],
      ["c", owner("1")],
    ] as const)
      await pipeline.create(`team:pods/${name}`, { metadata, ...PRIVILEGED });
    await pipeline.create("team:pods/d", { spec: { hostPID: true, ...podSpec } });
    const tell = async (labels: Record<string, string | null>): Promise<string[]> => {
      pipeline.warnings.length = 0;
      await pipeline.patch("namespaces/team", labelled(labels));
      return [...pipeline.warnings];
    };
    const found = (standard: string) => [
      `existing pods in namespace "team" violate the new PodSecurity enforce level "${standard}"`,
      "a (and 2 other pods): privileged",
      "d: host namespaces",
    ];
    expect(await tell({ enforce: "baseline" })).toEqual(found("baseline:latest"));
    expect(await tell({ audit: "restricted" })).toEqual([]);
    expect(await tell({ "enforce-version": "v1.20" })).toEqual(found("baseline:v1.20"));
    expect(await tell({ enforce: "privileged" })).toEqual([]);
    expect((await tell({ enforce: "restricted" }))[1]).toMatch(
      /^a \(and 2 other pods\): privileged, allowPrivilegeEscalation != false, /,
    );
    expect(await tell({ enforce: "baseline" })).toEqual([]);
  });

  it("checks at most 3000 existing pods and stops at the deadline", async () => {
    const pipeline = await pipelineWith({});
    const pods = Array.from({ length: 3002 }, (_, i) => ({
      key: "",
      revision: 1,
      created: 1,
      memo: { metadata: { name: `p-${i}` }, spec: podSpec },
    }));
    const services = {
      kinds: pipeline.services.kinds,
      store: { list: () => ({ entries: pods }) },
    } as unknown as DecisionServices;
    const warnings = (changes?: Partial<RequestContext>) =>
      evaluatePodsInNamespace(
        compilePodSecurityRules({}),
        "team",
        { level: "baseline", version: "latest" },
        pipeline.ctx(changes),
        services,
      );
    expect(warnings()).toEqual([
      "new PodSecurity enforce level only checked against the first 3000 of 3002 existing pods",
    ]);
    const patience = { expiresAt: performance.now(), timeoutError: () => new Error() };
    expect(warnings({ deadline: patience })).toEqual([
      "new PodSecurity enforce level only checked against the first 1 of 3002 existing pods",
    ]);
  });
});

describe("Pod Security: exemptions", () => {
  const exemptions = { usernames: ["zoe"], namespaces: ["team"], runtimeClasses: ["vm"] };
  const zoe = { user: { name: "zoe", groups: ["system:masters"] } };

  it("exempts configured users, namespaces and runtime classes", async () => {
    const pipeline = await pipelineWith({ enforce: "baseline" }, { exemptions });
    await pipeline.patch("namespaces/default", labelled({ enforce: "baseline" }));
    await pipeline.create("runtimeclasses/vm", { handler: "vm" });
    expect(await notes((changes) => pipeline.create("team:pods/a", PRIVILEGED, changes))).toEqual({
      exempt: "namespace",
    });
    expect(await notes((changes) => pipeline.create("pods/b", PRIVILEGED, { ...changes, ...zoe }))).toEqual({
      exempt: "user",
    });
    const vm = { spec: { runtimeClassName: "vm", ...PRIVILEGED.spec } };
    expect(await notes((changes) => pipeline.create("pods/c", vm, changes))).toEqual({ exempt: "runtimeClass" });
    expect(["team:pods/a", "pods/b", "pods/c"].every(pipeline.has)).toBe(true);
    expect((await rejectionStatus(pipeline.create("pods/d", PRIVILEGED))).code).toBe(403);
  });

  it("warns that an exempt namespace's labels are ignored", async () => {
    const pipeline = await createPipeline({ admission: { podSecurity: { exemptions } } });
    await pipeline.create("namespaces/team", labelled({ enforce: "baseline", "audit-version": "v1.20" }));
    await pipeline.patch("namespaces/team", labelled({ enforce: "restricted", audit: "baseline" }));
    const ignored = (policy: string) =>
      `namespace "team" is exempt from Pod Security, and the policy (${policy}) will be ignored`;
    expect(pipeline.warnings).toEqual([
      ignored("enforce=baseline:latest"),
      ignored("enforce=restricted:latest, audit=baseline:v1.20"),
    ]);
  });

  it("applies the configured defaults only to unlabelled namespaces", async () => {
    const pipeline = await pipelineWith({ enforce: "privileged" }, { defaults: { enforce: "baseline" } });
    expect((await rejectionStatus(pipeline.create("pods/a", PRIVILEGED))).message).toContain(REFUSED);
    await pipeline.create("team:pods/a", PRIVILEGED);
    expect(pipeline.has("team:pods/a")).toBe(true);
  });
});
