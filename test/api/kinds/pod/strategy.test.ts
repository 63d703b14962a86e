import { describe, expect, it } from "vitest";
import { unifiedDiff } from "../../../../api/kinds/core/pod/diff.js";
import { pod } from "../../../../api/kinds/core/pod/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Fixture } from "../../../support/fixture.js";
import { NOW, rawPod, storedPod, texts } from "./fixtures.js";

const view = (name: string) => {
  const found = [pod.status, ...(pod.views ?? [])].find((v) => v !== true && v?.name === name);
  if (!found || found === true) throw new Error(`no view ${name}`);
  return found;
};

/** An update through a subresource: what is stored then, and the findings. */
function through(name: string, old: Fixture, change: (o: Fixture) => void): { object: Fixture; errors: string[] } {
  const object = structuredClone(old);
  change(object);
  pod.defaults?.(object, DEFAULT_RELEASE);
  view(name).prepareForUpdate(object, old, { release: DEFAULT_RELEASE, now: NOW, user: "tester" });
  return { object, errors: texts(view(name).validateUpdate(object, old, DEFAULT_RELEASE)) };
}

const res = (requests: object, limits: object = {}) => ({ resources: { requests, limits } });

describe("pod strategy", () => {
  it.each([
    ["BestEffort without resources", {}, {}, "BestEffort"],
    ["Burstable with only requests", {}, res({ cpu: "1" }), "Burstable"],
    ["Guaranteed with CPU and memory limits", {}, res({}, { cpu: "1", memory: "1Gi" }), "Guaranteed"],
    [
      "Guaranteed for equal quantities in different units",
      {},
      res({ cpu: "1000m", memory: "1Gi" }, { cpu: "1", memory: "1024Mi" }),
      "Guaranteed",
    ],
    ["Burstable without a memory limit", {}, res({}, { cpu: "1" }), "Burstable"],
    [
      "Burstable if an init container has no limits",
      { initContainers: [{ name: "i", image: "i" }] },
      res({}, { cpu: "1", memory: "1Gi" }),
      "Burstable",
    ],
    ["Guaranteed with pod-level limits", { resources: { limits: { cpu: "1", memory: "1Gi" } } }, {}, "Guaranteed"],
  ])("sets the QoS class %s", (_name, spec, container, qosClass) => {
    expect(storedPod(spec, container).status).toEqual({ phase: "Pending", qosClass });
  });

  it("drops the fields of disabled feature gates", () => {
    const object = storedPod(
      {
        schedulingGroup: { podGroupName: "g" },
        volumes: [{ name: "p", projected: { sources: [{ clusterTrustBundle: { name: "b", path: "p" } }] } }],
      },
      { lifecycle: { stopSignal: "SIGUSR1" } },
    );
    expect(object.spec.schedulingGroup).toBeUndefined();
    expect(object.spec.containers[0].lifecycle).toBeUndefined();
    expect(object.spec.volumes[0].projected.sources).toEqual([{}]);
  });

  it("sets PodScheduled to False for a pod with scheduling gates", () => {
    expect(storedPod({ schedulingGates: [{ name: "g" }] }).status.conditions).toEqual([
      {
        type: "PodScheduled",
        status: "False",
        lastProbeTime: null,
        lastTransitionTime: "2026-03-01T12:00:00Z",
        reason: "SchedulingGated",
        message: "Scheduling is blocked due to non-empty scheduling gates",
      },
    ]);
  });

  it("merges matchLabelKeys and mismatchLabelKeys into selectors", () => {
    const selector = () => ({ matchLabels: { app: "a" } });
    const spec = {
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "zone",
          whenUnsatisfiable: "DoNotSchedule",
          labelSelector: selector(),
          matchLabelKeys: ["hash", "absent"],
        },
      ],
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            { topologyKey: "h", labelSelector: selector(), mismatchLabelKeys: ["hash"] },
          ],
        },
      },
    };
    const object = storedPod(spec, {}, { labels: { hash: "x1" } });
    expect(object.spec.topologySpreadConstraints[0].labelSelector.matchExpressions).toEqual([
      { key: "hash", operator: "In", values: ["x1"] },
    ]);
    expect(
      object.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector
        .matchExpressions,
    ).toEqual([{ key: "hash", operator: "NotIn", values: ["x1"] }]);
  });

  it("turns AppArmor annotations into fields, with a warning", () => {
    const key = "container.apparmor.security.beta.kubernetes.io/app";
    const prepared = (container: object): [appArmorProfile: object, warnings: string[]] => {
      const object = rawPod({}, container, { annotations: { [key]: "localhost/profile" } });
      const warnings: string[] = [];
      pod.prepareForCreate?.(object, {
        release: DEFAULT_RELEASE,
        now: NOW,
        user: "tester",
        warn: (text) => warnings.push(text),
      });
      return [object.spec.containers[0].securityContext.appArmorProfile, warnings];
    };
    const appArmorProfile = { type: "Localhost", localhostProfile: "profile" };
    expect(prepared({})).toEqual([
      appArmorProfile,
      [`metadata.annotations[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`],
    ]);
    expect(prepared({ securityContext: { appArmorProfile } })).toEqual([appArmorProfile, []]);
  });

  it("increments the generation only for semantic spec changes", () => {
    const moves = pod.generation as (a: Fixture, b: Fixture) => boolean;
    const old = storedPod({}, res({ cpu: "1" }));
    const same = structuredClone(old);
    same.spec.containers[0].resources.requests.cpu = "1000m";
    same.spec.volumes = [];
    same.metadata.labels = { a: "b" };
    expect(moves(same, old)).toBe(false);
    same.spec.containers[0].image = "other:1";
    expect(moves(same, old)).toBe(true);
    const emptied = structuredClone(old);
    emptied.spec.containers[0].securityContext = {};
    expect(moves(emptied, old)).toBe(true);
  });

  it.each([
    ["uses the spec's grace period by default", { nodeName: "n" }, {}, undefined, 30],
    ["uses the requested grace period", { nodeName: "n" }, {}, 5, 5],
    ["turns a negative grace period into 1", { nodeName: "n" }, {}, -1, 1],
    ["deletes an unscheduled pod immediately", {}, {}, 5, 0],
    ["deletes a finished pod immediately", { nodeName: "n" }, { phase: "Failed" }, 5, 0],
  ])("%s", (_title, spec, status, asked, grace) => {
    const object = storedPod(spec);
    Object.assign(object.status, status);
    expect(pod.gracefulDeletion?.gracePeriod(object, asked)).toBe(grace);
  });

  it("exposes unset fields to field selectors as zero values", () => {
    const read = Object.fromEntries(Object.entries(pod.selectable ?? {}).map(([path, get]) => [path, get(rawPod())]));
    expect(read).toMatchObject({ "spec.nodeName": "", "spec.hostNetwork": "false", "status.podIP": "" });
  });
});

describe("pod subresources", () => {
  it("ignores spec changes in status, and keeps an omitted qosClass and observedGeneration", () => {
    const old = storedPod();
    old.status = {
      ...old.status,
      observedGeneration: 3,
      conditions: [{ type: "Ready", status: "True", observedGeneration: 3 }],
    };
    const { object, errors } = through("status", old, (o) => {
      o.spec.nodeName = "elsewhere";
      o.status = { phase: "Running", podIP: "10.1.1.1", conditions: [{ type: "Ready", status: "False" }] };
    });
    expect(errors).toEqual([]);
    expect(object.spec.nodeName).toBeUndefined();
    expect(object.status).toMatchObject({
      qosClass: "BestEffort",
      observedGeneration: 3,
      podIPs: [{ ip: "10.1.1.1" }],
      conditions: [{ status: "False", observedGeneration: 3 }],
    });
  });

  it("rejects a terminated container becoming running with restartPolicy Never", () => {
    const old = storedPod({ restartPolicy: "Never" });
    old.status.containerStatuses = [{ name: "app", state: { terminated: { exitCode: 1 } } }];
    const { errors } = through("status", old, (o) => {
      o.status.containerStatuses = [{ name: "app", state: { running: {} } }];
    });
    expect(errors).toEqual([
      "status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state",
    ]);
  });

  it("allows adding but not removing ephemeral containers", () => {
    const old = storedPod();
    const added = through("ephemeralcontainers", old, (o) => {
      o.spec.ephemeralContainers = [{ name: "dbg", image: "busybox" }];
      o.spec.nodeName = "elsewhere";
    });
    expect(added.errors).toEqual([]);
    expect(added.object.spec.nodeName).toBeUndefined();
    expect(through("ephemeralcontainers", added.object, (o) => delete o.spec.ephemeralContainers).errors).toEqual([
      'spec.ephemeralContainers: Forbidden: existing ephemeral containers "dbg" may not be removed\n',
    ]);
    expect(
      through(
        "ephemeralcontainers",
        old,
        (o) => (o.spec.ephemeralContainers = [{ name: "dbg", image: "b", ports: [{ containerPort: 1 }] }]),
      ).errors,
    ).toEqual(["spec.ephemeralContainers[0].ports: Forbidden: cannot be set for an Ephemeral Container"]);
  });

  it("allows resizing only CPU and memory, within the QoS class", () => {
    const old = storedPod({}, { resources: { requests: { cpu: "1", memory: "1Gi" } } });
    expect(through("resize", old, (o) => (o.spec.containers[0].resources.requests.cpu = "2"))).toMatchObject({
      errors: [],
      object: { spec: { containers: [{ resources: { requests: { cpu: "2" } } }] } },
    });
    expect(through("resize", old, (o) => delete o.spec.containers[0].resources.requests.cpu).errors).toEqual([
      "spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed",
    ]);
    expect(
      through("resize", old, (o) => (o.spec.containers[0].resources.limits = { cpu: "1", memory: "1Gi" })).errors,
    ).toEqual(['spec: Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing']);
    expect(
      through("resize", old, (o) => (o.spec.containers[0].resources.requests["example.com/gpu"] = "1")).errors,
    ).toContain("spec: Forbidden: only cpu and memory resources are mutable");
  });
});

describe("unified diff", () => {
  it("is empty for equal texts", () => {
    expect(unifiedDiff("a\nb", "a\nb")).toBe("");
  });

  it("shows three lines around each change and splits far ones", () => {
    const lines = Array.from({ length: 30 }, (_, i) => `line ${i}`);
    const changed = lines.with(2, "two").toSpliced(20, 0, "new");
    expect(unifiedDiff(lines.join("\n"), changed.join("\n"))).toBe(
      "@@ -1,6 +1,6 @@\n line 0\n line 1\n-line 2\n+two\n line 3\n line 4\n line 5\n@@ -18,6 +18,7 @@\n line 17\n line 18\n line 19\n+new\n line 20\n line 21\n line 22\n",
    );
  });

  it.each([
    ["omits a count of one", "a", "b", "@@ -1 +1 @@\n-a\n+b\n"],
    ["keeps the earliest old line", "a\nb", "b\na", "@@ -1,2 +1,2 @@\n+b\n a\n-b\n"],
    ["keeps the longest run", "a\nb\nc", "b\nc\na", "@@ -1,3 +1,3 @@\n-a\n b\n c\n+a\n"],
  ])("%s", (_title, from, to, expected) => {
    expect(unifiedDiff(from, to)).toBe(expected);
  });

  it.each([
    [6, 1],
    [7, 2],
  ])("prints changes %i lines apart in %i hunks", (gap, hunks) => {
    const between = "same\n".repeat(gap);
    expect(unifiedDiff(`a\n${between}b`, `c\n${between}d`).match(/^@@/gm)).toHaveLength(hunks);
  });

  it("does not match on very frequent lines", () => {
    // 210 lines, "x" far above 1% of them: the block of x alone is no match, so the whole tail is replaced.
    const head = Array.from({ length: 5 }, (_, i) => `h${i}`);
    const from = [...head, "a", ...Array(204).fill("x")];
    const to = [...head, "b", "c", ...Array(204).fill("x")];
    const out = unifiedDiff(from.join("\n"), to.join("\n"));
    expect(out.startsWith("@@ -3,208 +3,209 @@\n h2\n h3\n h4\n-a\n-x\n")).toBe(true);
  });
});

describe("pod warnings", () => {
  const warn = (spec: object, container: object = {}, metadata: object = {}) =>
    pod.warnings?.(storedPod(spec, container, metadata));

  it.each<[string, object, object, string[]]>([
    [
      "a duplicate env name",
      {},
      {
        env: [
          { name: "A", value: "1" },
          { name: "A", value: "2" },
        ],
      },
      ['spec.containers[0].env[1]: hides previous definition of "A", which may be dropped when using apply'],
    ],
    [
      "fractional bytes",
      {},
      { resources: { requests: { memory: "100m" } } },
      ['spec.containers[0].resources.requests[memory]: fractional byte value "100m" is invalid, must be an integer'],
    ],
    [
      "a deprecated node label",
      { nodeSelector: { "beta.kubernetes.io/os": "linux" } },
      {},
      ['spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead'],
    ],
    [
      "an empty pull secret name",
      { imagePullSecrets: [{ name: "" }] },
      {},
      ['spec.imagePullSecrets[0].name: invalid empty name ""'],
    ],
    [
      "duplicate ports",
      {},
      {
        ports: [
          { containerPort: 80, name: "web" },
          { containerPort: 80, name: "web" },
        ],
      },
      [
        "spec.containers[0].ports[1]: duplicate port definition with spec.containers[0].ports[0]",
        'spec.containers[0].ports[1]: duplicate port name "web" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
      ],
    ],
    [
      "overlapping volume paths",
      {
        volumes: [
          {
            name: "c",
            configMap: {
              name: "cm",
              items: [
                { key: "a", path: "d" },
                { key: "b", path: "d/e" },
              ],
            },
          },
        ],
      },
      {},
      ['volume "c" (ConfigMap "cm"): overlapping paths: "d/e" with "d"'],
    ],
  ])("warns about %s", (_name, spec, container, expected) => {
    expect(warn(spec, container)).toEqual(expected);
  });

  it("returns no warnings on update", () => {
    const object = storedPod({ nodeSelector: { "beta.kubernetes.io/os": "linux" } });
    expect(pod.warnings?.(object, object)).toEqual([]);
  });

  it("warns about a name that is not a DNS label", () => {
    expect(warn({}, {}, { name: "a.b" })).toEqual([
      "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended: [must not contain dots]",
    ]);
  });
});
