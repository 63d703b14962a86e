import { describe, expect, it } from "vitest";
import {
  defaultPolicy,
  type PodSecuritySettings,
  validatePodSecuritySettings,
} from "../../../../api/kinds/podsecurity/settings.js";
import { ALL_PRIVILEGED, MODES, nameOf, PREFIX, policyOf } from "../../../../api/kinds/podsecurity/standards.js";

/** Labels without their prefix; `enforce, audit, warn`; what is wrong with the labels. */
const LABELS: readonly [labels: Record<string, string>, policy: string, ...errors: string[]][] = [
  [{}, "privileged:latest, privileged:latest, privileged:latest"],
  [{ enforce: "baseline" }, "baseline:latest, privileged:latest, baseline:latest"],
  [{ enforce: "restricted", "enforce-version": "v1.30" }, "restricted:v1.30, privileged:latest, restricted:v1.30"],
  [{ enforce: "restricted", "warn-version": "v1.2" }, "restricted:latest, privileged:latest, restricted:v1.2"],
  [{ enforce: "restricted", warn: "baseline" }, "restricted:latest, privileged:latest, baseline:latest"],
  [{ audit: "baseline", "audit-version": "v1.999" }, "privileged:latest, baseline:v1.999, privileged:latest"],
  [{ "enforce-version": "v1.0" }, "privileged:v1.0, privileged:latest, privileged:latest"],
  [
    { enforce: "strict", audit: "x", warn: "" },
    "restricted:latest, privileged:latest, privileged:latest",
    'metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "strict": must be one of privileged, baseline, restricted',
    'metadata.labels[pod-security.kubernetes.io/audit]: Invalid value: "x": must be one of privileged, baseline, restricted',
    'metadata.labels[pod-security.kubernetes.io/warn]: Invalid value: "": must be one of privileged, baseline, restricted',
  ],
  ...["1.30", "v1", "v1.01", "v2.0", "v1.-1", "Latest", "v1.9223372036854775808"].map(
    (version): [Record<string, string>, string, string] => [
      { enforce: "baseline", "enforce-version": version },
      "baseline:latest, privileged:latest, baseline:latest",
      `metadata.labels[pod-security.kubernetes.io/enforce-version]: Invalid value: "${version}": must be "latest" or "v1.x"`,
    ],
  ),
];

describe("Pod Security: what labels ask for", () => {
  it.each(LABELS)("%j", (labels, expected, ...faults) => {
    const prefixed = Object.fromEntries(Object.entries(labels).map(([key, value]) => [PREFIX + key, value]));
    const { policy, errors } = policyOf(prefixed, ALL_PRIVILEGED);
    expect(MODES.map((mode) => nameOf(policy[mode])).join(", ")).toBe(expected);
    expect(errors.map(({ field, message }) => `${field}: ${message}`)).toEqual(faults);
  });

  it("goes by the settings of the cluster where labels say nothing", () => {
    const defaults = defaultPolicy({
      defaults: { enforce: "baseline", "enforce-version": "v1.30", audit: "restricted" },
    });
    const names = (labels: Record<string, string>) =>
      MODES.map((mode) => nameOf(policyOf(labels, defaults).policy[mode]));
    expect(names({})).toEqual(["baseline:v1.30", "restricted:latest", "privileged:latest"]);
    expect(names({ [`${PREFIX}enforce`]: "restricted" })).toEqual([
      "restricted:v1.30",
      "restricted:latest",
      "restricted:v1.30",
    ]);
  });
});

describe("Pod Security: settings of a cluster", () => {
  it.each<[settings: object, fault: RegExp | undefined]>([
    [
      { defaults: { enforce: "baseline", warn: "" }, exemptions: { usernames: ["system:serviceaccount:a:b"] } },
      undefined,
    ],
    [
      { defaults: { enforce: "none" } },
      /^PodSecurity configuration error: enforce: must be one of privileged, baseline, restricted$/,
    ],
    [
      { defaults: { warn: "x", "audit-version": "1" } },
      /: \[audit-version: must be "latest" or "v1.x", warn: must be one of privileged, baseline, restricted\]$/,
    ],
    [
      { exemptions: { namespaces: ["a", "a"] } },
      /^PodSecurity invalid: exemptions.namespaces\[1\]: Duplicate value: "a"$/,
    ],
    [
      { exemptions: { namespaces: ["A"], runtimeClasses: ["a.b", "a_b"], usernames: [""] } },
      /^PodSecurity invalid: \[exemptions.namespaces\[0\]: Invalid value: "A": a .*, exemptions.runtimeClasses\[1\]: Invalid value: "a_b": a .*, exemptions.usernames\[0\]: Invalid value: "": username must not be empty\]$/,
    ],
  ])("%j", (settings, fault) => {
    const found = validatePodSecuritySettings(settings as PodSecuritySettings);
    if (fault) expect(found).toMatch(fault);
    else expect(found).toBeUndefined();
  });
});
