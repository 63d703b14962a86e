import type { RequestContext } from "../../../../../server/pipeline/types.js";
import { refusal, type World } from "../../world.js";

/** Creates and updates of ConfigMaps. */
const CONFIG_MAPS = {
  resourceRules: [
    { apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"], operations: ["CREATE", "UPDATE"] },
  ],
};

/** A policy's spec as a case writes it; `binding` is that of its binding. */
export interface Given {
  readonly binding?: object;
  readonly [field: string]: unknown;
}

/** Installs validating or mutating policies. Each replaces the previous one of the same name. */
export class Policies {
  constructor(
    private readonly world: World,
    private readonly kind: "validating" | "mutating",
    private readonly defaults: object,
    private readonly bindingDefaults: object,
  ) {}

  async set({ binding = {}, ...spec }: Given, name = "p"): Promise<void> {
    const [policies, bindings] = [
      `${this.kind}admissionpolicies/${name}`,
      `${this.kind}admissionpolicybindings/${name}`,
    ];
    if (this.world.has(policies)) await this.remove(name);
    await this.world.create(policies, { spec: { matchConstraints: CONFIG_MAPS, ...this.defaults, ...spec } });
    await this.world.create(bindings, { spec: { policyName: name, ...this.bindingDefaults, ...binding } });
  }

  async remove(name = "p"): Promise<void> {
    await this.world.remove(`${this.kind}admissionpolicybindings/${name}`);
    await this.world.remove(`${this.kind}admissionpolicies/${name}`);
  }
}

/** The denial message without the prefix that names the policy, or "" if the write is admitted. */
export async function said(write: Promise<unknown>): Promise<string> {
  try {
    await write;
    return "";
  } catch {
    return (await refusal(write)).message?.replace(/^.* denied request: /, "") ?? "";
  }
}

/** A context that notes what goes into the audit log. */
export function audited(notes: Record<string, string>): Partial<RequestContext> {
  return {
    annotate(key, value) {
      notes[key] = value;
    },
  };
}
