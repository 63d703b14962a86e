/**
 * The default flow schemas and priority levels. The specs of the mandatory ones cannot be changed. The server keeps the
 * suggested ones up to date, unless a user sets their AUTOUPDATE annotation to "false". Source: apiserver
 * pkg/apis/flowcontrol/bootstrap/default.go.
 */
import type { FlowSchemaSpec, PriorityLevelConfigurationSpec, Subject } from "../schema/api/flowcontrol.v1.js";

/** The annotation that tells the server to keep the spec up to date. */
export const AUTOUPDATE = "apf.kubernetes.io/autoupdate-spec";

const group = (name: string): Subject => ({ kind: "Group", group: { name } });
const user = (name: string): Subject => ({ kind: "User", user: { name } });
const serviceAccounts = (namespace: string): Subject => ({
  kind: "ServiceAccount",
  serviceAccount: { namespace, name: "*" },
});
const ALL_USERS = [group("system:unauthenticated"), group("system:authenticated")];
const CONTROLLER_MANAGER = user("system:kube-controller-manager");
const SCHEDULER = user("system:kube-scheduler");

type FlowSchemaRules = NonNullable<FlowSchemaSpec["rules"]>;
const resourceRule = (verbs: string[], apiGroup: string, names: string[], clusterScope = false) => ({
  verbs,
  apiGroups: [apiGroup],
  resources: names,
  ...(clusterScope ? { clusterScope } : {}),
  namespaces: ["*"],
});
const matchAllRequests = (...subjects: Subject[]): FlowSchemaRules => [
  {
    subjects,
    resourceRules: [resourceRule(["*"], "*", ["*"], true)],
    nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
  },
];

function flowSchemaSpec(
  priorityLevel: string,
  matchingPrecedence: number,
  method: "" | "ByUser" | "ByNamespace",
  rules: FlowSchemaRules,
): FlowSchemaSpec {
  return {
    priorityLevelConfiguration: { name: priorityLevel },
    matchingPrecedence,
    ...(method ? { distinguisherMethod: { type: method } } : {}),
    rules,
  };
}

function limitedLevel(
  nominalConcurrencyShares: number,
  lendablePercent: number,
  queues?: number,
  handSize?: number,
): PriorityLevelConfigurationSpec {
  const limitResponse =
    queues && handSize ? { type: "Queue", queuing: { queues, handSize, queueLengthLimit: 50 } } : { type: "Reject" };
  return { type: "Limited", limited: { nominalConcurrencyShares, limitResponse, lendablePercent } };
}

export const MANDATORY_LEVELS: Readonly<Record<string, PriorityLevelConfigurationSpec>> = {
  "catch-all": limitedLevel(5, 0),
  exempt: { type: "Exempt", exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } },
};

export const SUGGESTED_LEVELS: Readonly<Record<string, PriorityLevelConfigurationSpec>> = {
  system: limitedLevel(30, 33, 64, 6),
  "node-high": limitedLevel(40, 25, 64, 6),
  "leader-election": limitedLevel(10, 0, 16, 4),
  "workload-high": limitedLevel(40, 50, 128, 6),
  "workload-low": limitedLevel(100, 90, 128, 6),
  "global-default": limitedLevel(20, 50, 128, 6),
};

export const MANDATORY_SCHEMAS: Readonly<Record<string, FlowSchemaSpec>> = {
  exempt: flowSchemaSpec("exempt", 1, "", matchAllRequests(group("system:masters"))),
  "catch-all": flowSchemaSpec("catch-all", 10000, "ByUser", matchAllRequests(...ALL_USERS)),
};

export const SUGGESTED_SCHEMAS: Readonly<Record<string, FlowSchemaSpec>> = {
  "system-nodes": flowSchemaSpec("system", 500, "ByUser", matchAllRequests(group("system:nodes"))),
  "system-node-high": flowSchemaSpec("node-high", 400, "ByUser", [
    {
      subjects: [group("system:nodes")],
      resourceRules: [
        resourceRule(["*"], "", ["nodes", "nodes/status"], true),
        resourceRule(["*"], "coordination.k8s.io", ["leases"]),
      ],
    },
  ]),
  probes: flowSchemaSpec("exempt", 2, "", [
    { subjects: ALL_USERS, nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/healthz", "/readyz", "/livez"] }] },
  ]),
  "system-leader-election": flowSchemaSpec("leader-election", 100, "ByUser", [
    {
      subjects: [CONTROLLER_MANAGER, SCHEDULER, serviceAccounts("kube-system")],
      resourceRules: [resourceRule(["get", "create", "update"], "coordination.k8s.io", ["leases"])],
    },
  ]),
  "kube-controller-manager": flowSchemaSpec("workload-high", 800, "ByNamespace", matchAllRequests(CONTROLLER_MANAGER)),
  "kube-scheduler": flowSchemaSpec("workload-high", 800, "ByNamespace", matchAllRequests(SCHEDULER)),
  "kube-system-service-accounts": flowSchemaSpec(
    "workload-high",
    900,
    "ByNamespace",
    matchAllRequests(serviceAccounts("kube-system")),
  ),
  "service-accounts": flowSchemaSpec("workload-low", 9000, "ByUser", matchAllRequests(group("system:serviceaccounts"))),
  "global-default": flowSchemaSpec("global-default", 9900, "ByUser", matchAllRequests(...ALL_USERS)),
};
