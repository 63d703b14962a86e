import { describe, expect, it } from "vitest";
import { apiService } from "../../../../api/kinds/apiregistration/apiservice/index.js";
import { builtInPriority } from "../../../../api/kinds/apiregistration/priorities.js";
import { KINDS } from "../../../../api/kinds/registry.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { planAvailability } from "../../../../controllers/apiservice/plan.js";
import { validateCreate } from "../../../../server/pipeline/write/strategy.js";
import type { Fixture } from "../../../support/fixture.js";
import { createErrors, defaultedObject, errorTexts, tableCells } from "../support.js";

const NAME = "v1.g.example.com";
const spec = { group: "g.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 };

describe("APIService", () => {
  it.each([
    [
      "rejects an empty spec",
      {},
      [
        "spec.group: Required value: only v1 may have an empty group and it better be legacy kube",
        "spec.version: Invalid value: \"\": a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')",
        "spec.groupPriorityMinimum: Invalid value: 0: must be positive and less than 20000",
        "spec.versionPriority: Invalid value: 0: must be positive and less than 1000",
      ],
    ],
    [
      "accepts a local APIService",
      { spec: { group: "g.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 } },
      [],
    ],
    [
      "rejects an empty group and excessive priorities",
      { spec: { group: "", version: "v2", groupPriorityMinimum: 20001, versionPriority: 1001 } },
      [
        "spec.group: Required value: only v1 may have an empty group and it better be legacy kube",
        "spec.groupPriorityMinimum: Invalid value: 20001: must be positive and less than 20000",
        "spec.versionPriority: Invalid value: 1001: must be positive and less than 1000",
      ],
    ],
    [
      "rejects an invalid group and version",
      { spec: { group: "Bad_", version: "V1", groupPriorityMinimum: 1, versionPriority: 1 } },
      [
        "spec.group: Invalid value: \"Bad_\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
        "spec.version: Invalid value: \"V1\": a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')",
      ],
    ],
    [
      "rejects TLS settings on a local APIService",
      {
        spec: {
          group: "g.example.com",
          version: "v1",
          groupPriorityMinimum: 1,
          versionPriority: 1,
          caBundle: "YWJj",
          insecureSkipTLSVerify: true,
        },
      },
      [
        'spec.caBundle: Invalid value: "3 bytes": local APIServices may not have a caBundle',
        "spec.insecureSkipTLSVerify: Invalid value: true: local APIServices may not have insecureSkipTLSVerify",
      ],
    ],
    [
      "rejects an empty service reference",
      { spec: { group: "g.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1, service: {} } },
      ["spec.service.namespace: Required value", "spec.service.name: Required value"],
    ],
    [
      "rejects an invalid port, and caBundle with insecureSkipTLSVerify",
      {
        spec: {
          group: "g.example.com",
          version: "v1",
          groupPriorityMinimum: 1,
          versionPriority: 1,
          service: { name: "a", namespace: "b", port: 99999 },
          insecureSkipTLSVerify: true,
          caBundle: "YWJj",
        },
      },
      [
        "spec.service.port: Invalid value: 99999: port is not valid: must be between 1 and 65535, inclusive",
        "spec.insecureSkipTLSVerify: Invalid value: true: may not be true if caBundle is present",
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(apiService, fields)).toEqual(expected);
  });

  it("requires the name version.group", () => {
    expect(validateCreate(apiService, defaultedObject(apiService, { spec }, { name: NAME }), DEFAULT_RELEASE)).toEqual(
      [],
    );
    expect(
      errorTexts(validateCreate(apiService, defaultedObject(apiService, { spec }, { name: "x" }), DEFAULT_RELEASE)),
    ).toEqual(['metadata.name: Invalid value: "x": must be `spec.version+"."+spec.group`: "v1.g.example.com"']);
  });

  it("is Available on creation if it is local", () => {
    const create = (fields: object): unknown => {
      const object = defaultedObject(apiService, { spec: { ...spec, ...fields } });
      apiService.prepareForCreate?.(object, { release: DEFAULT_RELEASE, now: 0, user: "" });
      return object.status;
    };
    expect(create({})).toMatchObject({
      conditions: [{ type: "Available", status: "True", reason: "Local", lastTransitionTime: "1970-01-01T00:00:00Z" }],
    });
    expect(create({ service: { name: "a", namespace: "b" } })).toEqual({});
  });

  it("prints its service and availability", () => {
    const shown = (conditions: object[], service?: object): unknown[] =>
      tableCells(apiService, { spec: { ...spec, service }, status: { conditions } }).slice(1, 3);
    expect(shown([])).toEqual(["Local", "Unknown"]);
    expect(shown([{ type: "Available", status: "False", reason: "R" }], { name: "a", namespace: "b" })).toEqual([
      "b/a",
      "False (R)",
    ]);
    expect(shown([{ type: "Available", status: "True", reason: "R" }])).toEqual(["Local", "True"]);
  });

  it("has a priority for every built-in group", () => {
    const missing = KINDS.filter(
      (k) => k.group !== "apiregistration.k8s.io" && !builtInPriority(k.group, k.version),
    ).map((k) => k.group);
    expect(missing).toEqual([]);
  });
});

describe("APIService availability", () => {
  const remote = (status: object = {}): Fixture => ({
    metadata: { name: NAME },
    spec: { ...spec, service: { name: "s", namespace: "n", port: 443 } },
    status,
  });
  const service = (fields: object = {}): Fixture => ({
    metadata: {},
    spec: { type: "ClusterIP", clusterIP: "10.0.0.1", ports: [{ port: 443, name: "https" }], ...fields },
  });
  const slice = (name: string, ready: boolean) => ({
    metadata: {},
    addressType: "IPv4",
    endpoints: [{ addresses: ["1.2.3.4"], conditions: { ready } }],
    ports: [{ name, port: 443 }],
  });

  it.each([
    [
      "reports ServiceNotFound without the Service",
      undefined,
      [],
      "ServiceNotFound",
      'service/s in "n" is not present',
    ],
    [
      "reports ServicePortError without the port",
      service({ ports: [] }),
      [],
      "ServicePortError",
      'service/s in "n" is not listening on port 443',
    ],
    [
      "reports EndpointsNotFound without slices",
      service(),
      [],
      "EndpointsNotFound",
      'cannot find endpointslices for service/s in "n"',
    ],
    [
      "reports MissingEndpoints for unready endpoints",
      service(),
      [slice("https", false)],
      "MissingEndpoints",
      'endpointslices for service/s in "n" have no addresses with port name "https"',
    ],
    [
      "reports MissingEndpoints for another port name",
      service(),
      [slice("http", true)],
      "MissingEndpoints",
      'endpointslices for service/s in "n" have no addresses with port name "https"',
    ],
    [
      "reports FailedDiscoveryCheck if the server does not respond",
      service(),
      [slice("https", true)],
      "FailedDiscoveryCheck",
      "it does not answer",
    ],
  ])("%s", (_title, found, slices, reason, message) => {
    const condition = {
      type: "Available",
      status: "False",
      lastTransitionTime: "1970-01-01T00:00:00Z",
      reason,
      message,
    };
    expect(planAvailability(remote(), { service: found, slices }, 0, "it does not answer")).toEqual({
      conditions: [condition],
    });
    expect(
      planAvailability(remote({ conditions: [condition] }), { service: found, slices }, 5000, "it does not answer"),
    ).toBeUndefined();
  });

  it("sets Available=True if the Service has a ready endpoint or points outside the cluster", () => {
    const passed = {
      conditions: [
        {
          type: "Available",
          status: "True",
          lastTransitionTime: "1970-01-01T00:00:00Z",
          reason: "Passed",
          message: "all checks passed",
        },
      ],
    };
    expect(planAvailability(remote(), { service: service(), slices: [slice("https", true)] }, 0)).toEqual(passed);
    expect(planAvailability(remote(), { service: service(), slices: [], isExternal: true }, 0)).toEqual(passed);
  });

  it("keeps other conditions, and lastTransitionTime while the status is unchanged", () => {
    const old = {
      type: "Available",
      status: "False",
      lastTransitionTime: "1970-01-01T00:00:00Z",
      reason: "R",
      message: "m",
    };
    expect(
      planAvailability(
        remote({ conditions: [{ type: "X", status: "True" }, old] }),
        { service: undefined, slices: [] },
        9000,
      )?.conditions,
    ).toMatchObject([{ type: "X" }, { reason: "ServiceNotFound", lastTransitionTime: "1970-01-01T00:00:00Z" }]);
    const local = { ...remote({ conditions: [old] }), spec };
    expect(planAvailability(local, { service: undefined, slices: [] }, 9000)?.conditions).toMatchObject([
      { reason: "Local", lastTransitionTime: "1970-01-01T00:00:09Z" },
    ]);
  });
});
