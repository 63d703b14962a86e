import { describe, expect, it } from "vitest";
import {
  defaultPolicy,
  type PodSecuritySettings,
  validatePodSecuritySettings,
} from "../../../../api/kinds/podsecurity/settings.js";
import {
  ALL_PRIVILEGED,
  formatStandard,
  MODES,
  POD_SECURITY_LABEL_PREFIX,
  parsePolicy,
} from "../../../../api/kinds/podsecurity/standards.js";

/** The labels have no prefix, and the policy is written as `enforce, audit, warn`. */
const LABELS: readonly [title: string, labels: Record<string, string>, policy: string, ...errors: string[]][] = [
  ["defaults to privileged", {}, "privileged:latest, privileged:latest, privileged:latest"],
  [
    "defaults warn to the enforce level",
    { enforce: "baseline" },
    "baseline:latest, privileged:latest, baseline:latest",
  ],
  [
    "defaults warn-version to enforce-version",
    { enforce: "restricted", "enforce-version": "v1.30" },
    "restricted:v1.30, privileged:latest, restricted:v1.30",
  ],
  [
    "keeps an explicit warn-version",
    { enforce: "restricted", "warn-version": "v1.2" },
    "restricted:latest, privileged:latest, restricted:v1.2",
  ],
  [
    "keeps an explicit warn level",
    { enforce: "restricted", warn: "baseline" },
    "restricted:latest, privileged:latest, baseline:latest",
  ],
  [
    "accepts a future version",
    { audit: "baseline", "audit-version": "v1.999" },
    "privileged:latest, baseline:v1.999, privileged:latest",
  ],
  [
    "accepts a version without a level",
    { "enforce-version": "v1.0" },
    "privileged:v1.0, privileged:latest, privileged:latest",
  ],
  [
    "rejects unknown levels, and enforces restricted",
    { enforce: "strict", audit: "x", warn: "" },
    "restricted:latest, privileged:latest, privileged:latest",
    'metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "strict": must be one of privileged, baseline, restricted',
    'metadata.labels[pod-security.kubernetes.io/audit]: Invalid value: "x": must be one of privileged, baseline, restricted',
    'metadata.labels[pod-security.kubernetes.io/warn]: Invalid value: "": must be one of privileged, baseline, restricted',
  ],
  ...["1.30", "v1", "v1.01", "v2.0", "v1.-1", "Latest", "v1.9223372036854775808"].map(
    (version): [string, Record<string, string>, string, string] => [
      `rejects the version ${version}`,
      { enforce: "baseline", "enforce-version": version },
      "baseline:latest, privileged:latest, baseline:latest",
      `metadata.labels[pod-security.kubernetes.io/enforce-version]: Invalid value: "${version}": must be "latest" or "v1.x"`,
    ],
  ),
];

describe("Pod Security namespace labels", () => {
  it.each(LABELS)("%s", (_title, labels, expected, ...faults) => {
    const prefixed = Object.fromEntries(
      Object.entries(labels).map(([key, value]) => [POD_SECURITY_LABEL_PREFIX + key, value]),
    );
    const { policy, errors } = parsePolicy(prefixed, ALL_PRIVILEGED);
    expect(MODES.map((mode) => formatStandard(policy[mode])).join(", ")).toBe(expected);
    expect(errors.map(({ field, message }) => `${field}: ${message}`)).toEqual(faults);
  });

  it("falls back to the cluster's defaults for missing labels", () => {
    const defaults = defaultPolicy({
      defaults: { enforce: "baseline", "enforce-version": "v1.30", audit: "restricted" },
    });
    const names = (labels: Record<string, string>) =>
      MODES.map((mode) => formatStandard(parsePolicy(labels, defaults).policy[mode]));
    expect(names({})).toEqual(["baseline:v1.30", "restricted:latest", "privileged:latest"]);
    expect(names({ [`${POD_SECURITY_LABEL_PREFIX}enforce`]: "restricted" })).toEqual([
      "restricted:v1.30",
      "restricted:latest",
      "restricted:v1.30",
    ]);
  });
});

describe("Pod Security configuration", () => {
  it.each<[title: string, settings: object, fault: RegExp | undefined]>([
    [
      "accepts valid defaults and exemptions",
      { defaults: { enforce: "baseline", warn: "" }, exemptions: { usernames: ["system:serviceaccount:a:b"] } },
      undefined,
    ],
    [
      "rejects an unknown level",
      { defaults: { enforce: "none" } },
      /^PodSecurity configuration error: enforce: must be one of privileged, baseline, restricted$/,
    ],
    [
      "reports several invalid defaults together",
      { defaults: { warn: "x", "audit-version": "1" } },
      /: \[audit-version: must be "latest" or "v1.x", warn: must be one of privileged, baseline, restricted\]$/,
    ],
    [
      "rejects a duplicate exemption",
      { exemptions: { namespaces: ["a", "a"] } },
      /^PodSecurity invalid: exemptions.namespaces\[1\]: Duplicate value: "a"$/,
    ],
    [
      "rejects invalid exemption names",
      { exemptions: { namespaces: ["A"], runtimeClasses: ["a.b", "a_b"], usernames: [""] } },
      /^PodSecurity invalid: \[exemptions.namespaces\[0\]: Invalid value: "A": a .*, exemptions.runtimeClasses\[1\]: Invalid value: "a_b": a .*, exemptions.usernames\[0\]: Invalid value: "": username must not be empty\]$/,
    ],
  ])("%s", (_title, settings, fault) => {
    const found = validatePodSecuritySettings(settings as PodSecuritySettings);
    if (fault) expect(found).toMatch(fault);
    else expect(found).toBeUndefined();
  });
});
