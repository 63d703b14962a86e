/**
 * The default flow schemas and priority levels. The specs of the mandatory ones cannot be changed. The server keeps the
 * suggested ones up to date, unless a user sets their AUTOUPDATE annotation to "false". Source: apiserver
 * pkg/apis/flowcontrol/bootstrap/default.go.
 */
import type { FlowSchemaSpec, PriorityLevelConfigurationSpec, Subject } from "../schema/api/flowcontrol.v1.js";

/** The annotation that tells the server to keep the spec up to date. */
export const AUTO_UPDATE_SPEC_ANNOTATION = "apf.kubernetes.io/autoupdate-spec";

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
const resourceRule = (verbs: string[], apiGroup: string, names: string[], { clusterScope = false } = {}) => ({
  verbs,
  apiGroups: [apiGroup],
  resources: names,
  ...(clusterScope ? { clusterScope } : {}),
  namespaces: ["*"],
});
const matchAllRequests = (...subjects: Subject[]): FlowSchemaRules => [
  {
    subjects,
    resourceRules: [resourceRule(["*"], "*", ["*"], { clusterScope: true })],
    nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
  },
];

const NO_DISTINGUISHER = "";

function flowSchemaSpec(
  priorityLevel: string,
  matchingPrecedence: number,
  method: typeof NO_DISTINGUISHER | "ByUser" | "ByNamespace",
  rules: FlowSchemaRules,
): FlowSchemaSpec {
  return {
    priorityLevelConfiguration: { name: priorityLevel },
    matchingPrecedence,
    ...(method ? { distinguisherMethod: { type: method } } : {}),
    rules,
  };
}

interface LimitedLevelSettings {
  readonly shares: number;
  readonly lendablePercent: number;
  /** Without queues, the level rejects the requests that exceed its limit. */
  readonly queues?: number;
  readonly handSize?: number;
}

function limitedLevel({
  shares,
  lendablePercent,
  queues,
  handSize,
}: LimitedLevelSettings): PriorityLevelConfigurationSpec {
  const limitResponse =
    queues && handSize ? { type: "Queue", queuing: { queues, handSize, queueLengthLimit: 50 } } : { type: "Reject" };
  return { type: "Limited", limited: { nominalConcurrencyShares: shares, limitResponse, lendablePercent } };
}

export const MANDATORY_LEVELS: Readonly<Record<string, PriorityLevelConfigurationSpec>> = {
  "catch-all": limitedLevel({ shares: 5, lendablePercent: 0 }),
  exempt: { type: "Exempt", exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } },
};

export const SUGGESTED_LEVELS: Readonly<Record<string, PriorityLevelConfigurationSpec>> = {
  system: limitedLevel({ shares: 30, lendablePercent: 33, queues: 64, handSize: 6 }),
  "node-high": limitedLevel({ shares: 40, lendablePercent: 25, queues: 64, handSize: 6 }),
  "leader-election": limitedLevel({ shares: 10, lendablePercent: 0, queues: 16, handSize: 4 }),
  "workload-high": limitedLevel({ shares: 40, lendablePercent: 50, queues: 128, handSize: 6 }),
  "workload-low": limitedLevel({ shares: 100, lendablePercent: 90, queues: 128, handSize: 6 }),
  "global-default": limitedLevel({ shares: 20, lendablePercent: 50, queues: 128, handSize: 6 }),
};

export const MANDATORY_SCHEMAS: Readonly<Record<string, FlowSchemaSpec>> = {
  exempt: flowSchemaSpec("exempt", 1, NO_DISTINGUISHER, matchAllRequests(group("system:masters"))),
  "catch-all": flowSchemaSpec("catch-all", 10000, "ByUser", matchAllRequests(...ALL_USERS)),
};

export const SUGGESTED_SCHEMAS: Readonly<Record<string, FlowSchemaSpec>> = {
  "system-nodes": flowSchemaSpec("system", 500, "ByUser", matchAllRequests(group("system:nodes"))),
  "system-node-high": flowSchemaSpec("node-high", 400, "ByUser", [
    {
      subjects: [group("system:nodes")],
      resourceRules: [
        resourceRule(["*"], "", ["nodes", "nodes/status"], { clusterScope: true }),
        resourceRule(["*"], "coordination.k8s.io", ["leases"]),
      ],
    },
  ]),
  probes: flowSchemaSpec("exempt", 2, NO_DISTINGUISHER, [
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
