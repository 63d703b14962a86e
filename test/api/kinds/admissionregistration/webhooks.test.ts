import { describe, expect, it } from "vitest";
import { mutatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/mutatingwebhookconfiguration/index.js";
import { validatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/validatingwebhookconfiguration/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { prepareForUpdate } from "../../../../server/pipeline/write/strategy.js";
import { createErrors, defaultedObject, tableCells, updateErrors } from "../support.js";

const RULE = { apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] };
const HOOK = {
  name: "a.example.com",
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
  clientConfig: { service: { name: "a", namespace: "b" } },
};

describe("webhook configuration strategy", () => {
  it("applies defaults to each webhook", () => {
    const defaults = {
      failurePolicy: "Fail",
      matchPolicy: "Equivalent",
      namespaceSelector: {},
      objectSelector: {},
      timeoutSeconds: 10,
    };
    const clientConfig = { service: { name: "a", namespace: "b", port: 443 } };
    const config = { webhooks: [{ ...HOOK, rules: [RULE] }] };
    const rules = [{ ...RULE, scope: "*" }];
    expect(defaultedObject(validatingWebhookConfiguration, config).webhooks).toEqual([
      { ...HOOK, ...defaults, clientConfig, rules },
    ]);
    expect(defaultedObject(mutatingWebhookConfiguration, config).webhooks).toEqual([
      { ...HOOK, ...defaults, clientConfig, rules, reinvocationPolicy: "Never" },
    ]);
  });

  it.each([
    ["accepts no webhooks", {}, []],
    [
      "accepts a minimal webhook",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
          },
        ],
      },
      [],
    ],
    [
      "rejects an empty webhook",
      { webhooks: [{}] },
      [
        "webhooks[0].name: Required value",
        "webhooks[0].sideEffects: Required value: must specify one of None, NoneOnDryRun",
        "webhooks[0].clientConfig: Required value: exactly one of url or service is required",
        "webhooks[0].admissionReviewVersions: Required value: must specify one of v1, v1beta1",
      ],
    ],
    [
      "rejects an invalid name, policies, sideEffects and timeout",
      {
        webhooks: [
          {
            name: "a.b",
            sideEffects: "Some",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
            failurePolicy: "X",
            matchPolicy: "Y",
            timeoutSeconds: 31,
          },
        ],
      },
      [
        'webhooks[0].name: Invalid value: "a.b": should be a domain with at least three segments separated by dots',
        'webhooks[0].failurePolicy: Unsupported value: "X": supported values: "Fail", "Ignore"',
        'webhooks[0].matchPolicy: Unsupported value: "Y": supported values: "Equivalent", "Exact"',
        'webhooks[0].sideEffects: Unsupported value: "Some": supported values: "None", "NoneOnDryRun"',
        "webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds",
      ],
    ],
    [
      "rejects duplicate webhook names",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
          },
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
          },
        ],
      },
      ['webhooks[1].name: Duplicate value: "a.example.com"'],
    ],
    [
      "rejects duplicate and unknown admissionReviewVersions",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v2", "v2"],
            clientConfig: { url: "https://h/x" },
          },
        ],
      },
      [
        'webhooks[0].admissionReviewVersions[1]: Invalid value: "v2": duplicate version',
        'webhooks[0].admissionReviewVersions: Invalid value: ["v2","v2"]: must include at least one of v1, v1beta1',
      ],
    ],
    [
      "rejects a clientConfig without exactly one of url and service",
      { webhooks: [{ name: "a.example.com", sideEffects: "None", admissionReviewVersions: ["v1"], clientConfig: {} }] },
      ["webhooks[0].clientConfig: Required value: exactly one of url or service is required"],
    ],
    [
      "rejects an HTTP URL with user, query and fragment",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "http://u@/x?q#f" },
          },
        ],
      },
      [
        "webhooks[0].clientConfig.url: Invalid value: \"http\": 'https' is the only allowed URL scheme; desired format: https://host[/path]",
        'webhooks[0].clientConfig.url: Invalid value: "": host must be specified; desired format: https://host[/path]',
        'webhooks[0].clientConfig.url: Invalid value: "u": user information is not permitted in the URL',
        'webhooks[0].clientConfig.url: Invalid value: "f": fragments are not permitted in the URL',
        'webhooks[0].clientConfig.url: Invalid value: "q": query parameters are not permitted in the URL',
      ],
    ],
    [
      "rejects a URL without a scheme",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "://x" },
          },
        ],
      },
      [
        'webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "://x": missing protocol scheme; desired format: https://host[/path]',
      ],
    ],
    [
      "rejects a URL with an invalid port",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h:p/" },
          },
        ],
      },
      [
        'webhooks[0].clientConfig.url: Required value: url must be a valid URL: parse "https://h:p/": invalid port ":p" after host; desired format: https://host[/path]',
      ],
    ],
    [
      "rejects an invalid service reference",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { service: { name: "a", port: 70000, path: "x//Y" } },
          },
        ],
      },
      [
        "webhooks[0].clientConfig.service.name: Required value",
        "webhooks[0].clientConfig.service.port: Invalid value: 70000: port is not valid: must be between 1 and 65535, inclusive",
        "webhooks[0].clientConfig.service.path: Invalid value: \"x//Y\": must start with a '/'",
        'webhooks[0].clientConfig.service.path: Invalid value: "x//Y": segment[0] may not be empty',
        'webhooks[0].clientConfig.service.path: Invalid value: "x//Y": segment[1] may not be empty',
        "webhooks[0].clientConfig.service.path: Invalid value: \"x//Y\": segment[2]: a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
      ],
    ],
    [
      "rejects an invalid objectSelector",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
            objectSelector: { matchExpressions: [{ key: "a", operator: "In" }] },
          },
        ],
      },
      [
        "webhooks[0].objectSelector.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
      ],
    ],
    [
      "rejects an empty rule",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
            rules: [{}],
          },
        ],
      },
      [
        "webhooks[0].rules[0].operations: Required value",
        "webhooks[0].rules[0].apiGroups: Required value",
        "webhooks[0].rules[0].apiVersions: Required value",
        "webhooks[0].rules[0].resources: Required value",
      ],
    ],
    [
      "rejects a rule that mixes wildcards with other values",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
            rules: [
              {
                operations: ["*", "X"],
                apiGroups: ["*", "a"],
                apiVersions: ["*", ""],
                resources: ["y/*", "y/z", "*/z", "*", "w"],
                scope: "X",
              },
            ],
          },
        ],
      },
      [
        'webhooks[0].rules[0].operations: Invalid value: ["*","X"]: if \'*\' is present, must not specify other operations',
        'webhooks[0].rules[0].operations[1]: Unsupported value: "X": supported values: "*", "CONNECT", "CREATE", "DELETE", "UPDATE"',
        'webhooks[0].rules[0].apiGroups: Invalid value: ["*","a"]: if \'*\' is present, must not specify other API groups',
        'webhooks[0].rules[0].apiVersions: Invalid value: ["*",""]: if \'*\' is present, must not specify other API versions',
        "webhooks[0].rules[0].apiVersions[1]: Required value",
        "webhooks[0].rules[0].resources[1]: Invalid value: \"y/z\": if 'y/*' is present, must not specify y/z",
        'webhooks[0].rules[0].resources: Invalid value: ["y/*","y/z","*/z","*","w"]: if \'*\' is present, must not specify other resources without subresources',
        'webhooks[0].rules[0].scope: Unsupported value: "X": supported values: "*", "Cluster", "Namespaced"',
      ],
    ],
    [
      "rejects invalid matchConditions",
      {
        webhooks: [
          {
            name: "a.example.com",
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
            clientConfig: { url: "https://h/x" },
            matchConditions: [{ name: "a", expression: "1" }, { name: "a", expression: " params.x " }, {}],
          },
        ],
      },
      [
        'webhooks[0].matchConditions[0].expression: Invalid value: "1": must evaluate to bool but got int',
        "webhooks[0].matchConditions[1].expression: Invalid value: \"params.x\": compilation failed: ERROR: <input>:1:1: undeclared reference to 'params' (in container '')\n | params.x\n | ^",
        'webhooks[0].matchConditions[1].name: Duplicate value: "a"',
        "webhooks[0].matchConditions[2].expression: Required value",
        "webhooks[0].matchConditions[2].name: Required value",
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(validatingWebhookConfiguration, fields)).toEqual(expected);
    expect(createErrors(mutatingWebhookConfiguration, fields)).toEqual(expected);
  });

  it("allows invalid values on update if they were already stored", () => {
    const old = {
      webhooks: [
        {
          ...HOOK,
          name: "b.c.d",
          sideEffects: "Some",
          admissionReviewVersions: ["v9"],
          matchConditions: [{ name: "a", expression: "1" }],
        },
      ],
    };
    expect(updateErrors(validatingWebhookConfiguration, old, old)).toEqual([]);
    expect(updateErrors(validatingWebhookConfiguration, { webhooks: [HOOK] }, old)).toHaveLength(3);
  });

  it("increments the generation when webhooks change, and prints their count", () => {
    const generation = (webhooks: object[]): number | undefined => {
      const object = defaultedObject(mutatingWebhookConfiguration, { webhooks });
      const old = defaultedObject(mutatingWebhookConfiguration, { webhooks: [HOOK] }, { generation: 1 });
      prepareForUpdate(mutatingWebhookConfiguration, "", object, old, { release: DEFAULT_RELEASE, now: 0, user: "" });
      return object.metadata.generation;
    };
    expect(generation([])).toBe(2);
    expect(generation([HOOK])).toBe(1);
    expect(tableCells(validatingWebhookConfiguration, { webhooks: [HOOK] }).slice(0, 2)).toEqual(["x", 1]);
  });
});
