import type { BenchApi } from "../api.js";
import { load, median, withCpu } from "../load.js";
import { inNamespace, pod } from "../objects.js";
import { type Measurement, scaled } from "../types.js";

const GROUP = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
const BINDINGS = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings";
const NAME = "bench-images";

/** Checks all containers of a pod, as most policies do. */
const SPEC = {
  matchConstraints: {
    resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], operations: ["CREATE", "UPDATE"] }],
  },
  variables: [{ name: "images", expression: "object.spec.containers.map(c, c.image)" }],
  validations: [
    {
      expression: "variables.images.all(image, !image.endsWith(':latest'))",
      messageExpression: "'latest is no version: ' + object.metadata.name",
    },
    {
      expression: "object.spec.containers.all(c, !has(c.securityContext) || !has(c.securityContext.privileged))",
      message: "no privileged containers",
    },
  ],
};

async function withPolicy<T>(api: BenchApi, run: () => Promise<T>): Promise<T> {
  await api.requestOk("POST", GROUP, { metadata: { name: NAME }, spec: SPEC });
  await api.requestOk("POST", BINDINGS, {
    metadata: { name: NAME },
    spec: { policyName: NAME, validationActions: ["Deny"] },
  });
  try {
    return await run();
  } finally {
    await api.requestOk("DELETE", `${BINDINGS}/${NAME}`);
    await api.requestOk("DELETE", `${GROUP}/${NAME}`);
  }
}

/** The time to create pods with a ValidatingAdmissionPolicy, relative to the time without. Each run measures both. */
export const policies: Measurement = {
  name: "policies",
  run: (bench) =>
    bench.withSubject((subject) =>
      inNamespace(subject.api, "policies", async (ns) => {
        const count = scaled(500, bench);
        let created = 0;
        const create = async (): Promise<number> => {
          const createPod = (): Promise<unknown> =>
            subject.api.requestOk("POST", `/api/v1/namespaces/${ns}/pods?dryRun=All`, pod(`policies-${created++}`));
          const [{ rate }, cpuMs] = await withCpu(subject, () => load(bench.workers, count, createPod));
          // for a few creations, the processor time is too short for its unit
          return cpuMs || (count / rate) * 1000;
        };
        // warms up, so that the first compilation is not measured
        await create();
        const runs: number[] = [];
        for (let i = 0; i < bench.runs; i++) {
          const without = await create();
          runs.push((100 * (await withPolicy(subject.api, create))) / without);
        }
        return [{ name: "create pods with a policy, of the time without", unit: "%", value: median(runs), runs }];
      }),
    ),
};
