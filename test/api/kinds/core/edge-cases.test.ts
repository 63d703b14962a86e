import { describe, expect, it } from "vitest";
import { endpoints } from "../../../../api/kinds/core/endpoints/index.js";
import { limitRange } from "../../../../api/kinds/core/limitrange/index.js";
import { node } from "../../../../api/kinds/core/node/index.js";
import { persistentVolume } from "../../../../api/kinds/core/persistentvolume/index.js";
import { pod } from "../../../../api/kinds/core/pod/index.js";
import { podSummary } from "../../../../api/kinds/core/pod/printer.js";
import { resourceQuota } from "../../../../api/kinds/core/resourcequota/index.js";
import { service } from "../../../../api/kinds/core/service/index.js";
import { jsonPathError } from "../../../../api/kinds/validation/jsonpath.js";
import { validateObjectMetaUpdate } from "../../../../api/kinds/validation/metadata.js";
import { createErrors, errorTexts, updateErrors } from "../support.js";

const app = { name: "app", image: "web" };
const podWith = (spec: object, container: object = {}): { spec: object } => ({
  spec: { containers: [{ ...app, ...container }], ...spec },
});

describe("the paths and order of validation errors", () => {
  it.each([
    [
      "a host port repeated in the second init container",
      pod,
      podWith({
        initContainers: [
          { ...app, name: "a" },
          { ...app, name: "b", ports: [1, 2].map((containerPort) => ({ containerPort, hostPort: 7 })) },
        ],
      }),
      ['spec.initContainers[0].ports[1].hostPort: Duplicate value: "TCP//7"'],
    ],
    [
      "a device that is also mounted",
      pod,
      podWith(
        { volumes: [{ name: "v" }] },
        { volumeMounts: [{ name: "v", mountPath: "/v" }], volumeDevices: [{ name: "v", devicePath: "/v" }] },
      ),
      [
        'spec.containers[0].volumeMounts[0].name: Invalid value: "v": must not already exist in volumeDevices',
        'spec.containers[0].volumeMounts[0].mountPath: Invalid value: "/v": must not already exist as a path in volumeDevices',
        'spec.containers[0].volumeDevices[0].name: Invalid value: "v": can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode',
        'spec.containers[0].volumeDevices[0].name: Invalid value: "v": must not already exist in volumeMounts',
        'spec.containers[0].volumeDevices[0].devicePath: Invalid value: "/v": must not already exist as a path in volumeMounts',
      ],
    ],
    [
      "a bad divisor beside a value",
      pod,
      podWith(
        {},
        { env: [{ name: "N", value: "1", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: "3" } } }] },
      ),
      [
        'spec.containers[0].env[0].valueFrom.resourceFieldRef.divisor: Invalid value: "limits.cpu": only divisor\'s values 1m and 1 are supported with the cpu resource',
        'spec.containers[0].env[0].valueFrom: Invalid value: "": may not be specified when `value` is not empty',
      ],
    ],
    [
      "repeated spread constraints",
      pod,
      podWith({
        topologySpreadConstraints: [0, 1].map((maxSkew) => ({
          maxSkew,
          topologyKey: "rack",
          whenUnsatisfiable: "DoNotSchedule",
        })),
      }),
      [
        "spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero",
        'spec.topologySpreadConstraints[0].{topologyKey, whenUnsatisfiable}: Duplicate value: "{rack, DoNotSchedule}"',
      ],
    ],
    [
      "bad Windows options",
      pod,
      podWith({ securityContext: { windowsOptions: { runAsUserName: "corp\\", hostProcess: true } } }),
      [
        'spec.securityContext.windowsOptions.runAsUserName: Invalid value: "corp\\\\": runAsUserName\'s User cannot be empty',
        "spec.hostNetwork: Invalid value: false: hostNetwork must be true if pod contains any hostProcess containers",
      ],
    ],
    [
      "a whole claim after its requests",
      pod,
      podWith(
        { resourceClaims: [{ name: "c" }] },
        { resources: { claims: ["x", "y", ""].map((request) => ({ name: "c", request })) } },
      ),
      [
        'spec.resourceClaims[0]: Invalid value: {"Name":"c","ResourceClaimName":null,"ResourceClaimTemplateName":null}: must specify one of: `resourceClaimName`, `resourceClaimTemplateName`',
        'spec.containers[0].resources.claims[2]: Duplicate value: "c"',
        'spec.containers[0].resources.claims[2]: Duplicate value: "c"',
      ],
    ],
    [
      "an invalid volume whose name is reused",
      pod,
      podWith({ volumes: [{ name: "v", nfs: { server: "s" } }, { name: "v" }, { name: "v" }] }),
      [
        "spec.volumes[0].nfs.path: Required value",
        'spec.volumes[0].nfs.path: Invalid value: "": must be an absolute path',
        'spec.volumes[2].name: Duplicate value: "v"',
      ],
    ],
    [
      "a flex volume as a second source",
      persistentVolume,
      { spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1" }, rbd: {}, cephfs: {}, flexVolume: {} } },
      [
        "spec.rbd.monitors: Required value",
        "spec.rbd.image: Required value",
        "spec.cephFS: Forbidden: may not specify more than 1 volume type",
        "spec.flexVolume.driver: Required value",
      ],
    ],
    [
      "crossed bounds",
      limitRange,
      {
        spec: {
          limits: [{ type: "Container", min: { cpu: "4" }, max: { cpu: "3" }, maxLimitRequestRatio: { cpu: "2" } }],
        },
      },
      [
        'spec.limits[0].min[cpu]: Invalid value: "4": min value 4 is greater than max value 3',
        'spec.limits[0].defaultRequest[cpu]: Invalid value: "3": min value 4 is greater than default request value 3',
        'spec.limits[0].default[cpu]: Invalid value: "4": min value 4 is greater than default value 3',
        'spec.limits[0].maxLimitRequestRatio[cpu]: Invalid value: "2": ratio 2 is greater than max/min = 0.750000',
      ],
    ],
    [
      "unsorted features",
      node,
      { status: { declaredFeatures: ["Zip", "Zip", "Arc"] } },
      [
        'status.declaredFeatures[1]: Duplicate value: "Zip"',
        'status.declaredFeatures[2]: Invalid value: "Arc": list must be sorted alphabetically',
      ],
    ],
    [
      "unnamed ports without addresses",
      endpoints,
      { subsets: [{ ports: [{ port: 7 }, { port: 9 }] }] },
      [
        "subsets[0]: Required value: must specify `addresses` or `notReadyAddresses`",
        "subsets[0].ports[0].name: Required value",
        "subsets[0].ports[1].name: Required value",
      ],
    ],
    [
      "opposite scopes",
      resourceQuota,
      { spec: { hard: { cpu: "1" }, scopes: ["NotBestEffort", "BestEffort"] } },
      [
        'spec.scopes: Invalid value: ["NotBestEffort","BestEffort"]: unsupported scope applied to resource',
        'spec.scopes: Invalid value: ["NotBestEffort","BestEffort"]: conflicting scopes',
      ],
    ],
  ])("rejects a create with %s", (_, kind, fields, errors) => {
    expect(createErrors(kind, fields)).toEqual(errors);
  });

  it.each([
    [
      "a raised deadline, which hides other changes",
      pod,
      podWith({ activeDeadlineSeconds: 8 }),
      podWith({ activeDeadlineSeconds: 9, hostname: "h" }),
      ["spec.activeDeadlineSeconds: Invalid value: 9: must be less than or equal to previous value"],
    ],
    [
      "swapped families",
      service,
      { spec: { ipFamilies: ["IPv4", "IPv6"] } },
      { spec: { ipFamilies: ["IPv6", "IPv4"] } },
      [
        'spec.ipFamilies[0]: Invalid value: ["IPv6","IPv4"]: may not change once set',
        'spec.ipFamilies[0]: Invalid value: ["IPv6","IPv4"]: may not change once set',
        "spec.ports: Required value",
      ],
    ],
  ])("rejects an update with %s", (_, kind, old, fields, errors) => {
    expect(updateErrors(kind, old, fields)).toEqual(errors);
  });

  it("lists the finalizers added during deletion once, sorted", () => {
    const old = { resourceVersion: "4", deletionTimestamp: "2026-03-01T00:00:00Z" };
    expect(errorTexts(validateObjectMetaUpdate({ ...old, finalizers: ["z", "k", "z"] }, old))).toEqual([
      expect.stringContaining('found new finalizers []string{"k", "z"}'),
    ]);
  });
});

describe("podSummary", () => {
  it("prefers the first failure to a completed container", () => {
    const containerStatuses = ["Completed", "OOMKilled", "Error"].map((reason, exitCode) => ({
      ...app,
      imageID: "",
      ready: false,
      restartCount: 0,
      state: { terminated: { reason, exitCode } },
    }));
    expect(
      podSummary({ metadata: {}, spec: { containers: [app] }, status: { containerStatuses } }, { now: 0 }).status,
    ).toBe("OOMKilled");
  });
});

describe("JSONPath syntax", () => {
  it.each([
    ["{.a.. $..b}", "invalid multiple recursive descent"],
    ["{[0, x]}", "invalid array index x"],
    ['{[?("a"==")")]}', "unclosed array expect ]"],
    ["{[?(@.a==)]}", "unrecognized character in action: U+003D '='"],
    ["{4.5.6}", "cannot parse number 4.5.6"],
    ["{['a,b']}", "invalid array index 'a"],
  ])("rejects %s", (template, error) => {
    expect(jsonPathError(template)).toBe(error);
  });
});
