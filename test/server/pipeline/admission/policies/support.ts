import type { RequestContext } from "../../../../../server/pipeline/contracts/types.js";
import { rejectionStatus, type TestPipeline } from "../../test-pipeline.js";

/** Creates and updates of ConfigMaps. */
const CONFIG_MAPS = {
  resourceRules: [
    { apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"], operations: ["CREATE", "UPDATE"] },
  ],
};

/** A policy's spec as a case writes it; `binding` is that of its binding. */
export interface PolicySpec {
  readonly binding?: object;
  readonly [field: string]: unknown;
}

/** Installs validating or mutating policies. Each replaces the previous one of the same name. */
export class Policies {
  constructor(
    private readonly pipeline: TestPipeline,
    private readonly kind: "validating" | "mutating",
    private readonly defaults: object,
    private readonly bindingDefaults: object,
  ) {}

  async set({ binding = {}, ...spec }: PolicySpec, name = "p"): Promise<void> {
    const [policies, bindings] = [
      `${this.kind}admissionpolicies/${name}`,
      `${this.kind}admissionpolicybindings/${name}`,
    ];
    if (this.pipeline.has(policies)) await this.remove(name);
    await this.pipeline.create(policies, { spec: { matchConstraints: CONFIG_MAPS, ...this.defaults, ...spec } });
    await this.pipeline.create(bindings, { spec: { policyName: name, ...this.bindingDefaults, ...binding } });
  }

  async remove(name = "p"): Promise<void> {
    await this.pipeline.remove(`${this.kind}admissionpolicybindings/${name}`);
    await this.pipeline.remove(`${this.kind}admissionpolicies/${name}`);
  }
}

/** The denial message without the prefix that names the policy, or "" if the write is admitted. */
export async function denialMessage(write: Promise<unknown>): Promise<string> {
  try {
    await write;
    return "";
  } catch {
    return (await rejectionStatus(write)).message?.replace(/^.* denied request: /, "") ?? "";
  }
}

/** A context that notes what goes into the audit log. */
export function auditContext(annotations: Record<string, string>): Partial<RequestContext> {
  return {
    annotate(key, value) {
      annotations[key] = value;
    },
  };
}
