/** Maps the gRPC methods of `mockube.v1.Control` to HTTP routes, and their fields to query parameters. */
import type { Control } from "../../../api/grpc/generated/mockube/v1/control_pb.js";
import type { GrpcJson } from "../../../api/grpc/json.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import type { AuditEvent } from "../../../server/audit/policy.js";
import { FAULT_OPTION_TYPES, parseDelay } from "../../../server/faults/options.js";

export interface ControlMethod {
  /** The HTTP method and the path of the control route, such as `POST forks`. */
  readonly route: string;
  /** Maps message fields to query parameters, where the names differ. */
  readonly queryParamNames?: Readonly<Record<string, string>>;
  /** The field that is the body of the request. */
  readonly bodyField?: string;
  /** Converts the route's response to a gRPC message in protobuf's JSON format. */
  // biome-ignore lint/suspicious/noExplicitAny: each route has an answer of its own
  readonly toGrpcResponse?: (answer: any) => GrpcJson;
}

interface FaultMessage {
  readonly options: Readonly<Record<string, GrpcJson>>;
}

/**
 * Converts a fault option to protobuf's JSON format, in which a duration is in seconds and a list is always an array.
 */
function toProtobufOption(name: string, value: GrpcJson): GrpcJson {
  const type = FAULT_OPTION_TYPES.get(name);
  if (type === "duration") return `${parseDelay(value as number | string) / 1000}s`;
  return type === "list" && !Array.isArray(value) ? [value] : value;
}

function toFaultMessage({ options, ...rest }: FaultMessage): GrpcJson {
  const definedOptions = Object.entries(options).filter(([, value]) => value !== undefined);
  return {
    ...rest,
    options: Object.fromEntries(definedOptions.map(([name, value]) => [name, toProtobufOption(name, value)])),
  };
}

export function toRequestMessage(event: AuditEvent): GrpcJson {
  const {
    verb,
    user,
    impersonatedUser,
    userAgent = "",
    objectRef,
    requestURI,
    responseStatus,
    requestReceivedTimestamp,
  } = event;
  const { apiGroup, resource = "", subresource = "", namespace = "", name = "" } = objectRef ?? {};
  return {
    verb,
    user: (impersonatedUser ?? user).username ?? "",
    userAgent,
    resource: apiGroup ? `${resource}.${apiGroup}` : resource,
    subresource,
    namespace,
    name,
    uri: requestURI,
    code: responseStatus?.code ?? 0,
    received: requestReceivedTimestamp ?? null,
    event: JSON.stringify(event),
  };
}

export const CONTROL_METHODS: Readonly<Record<Capitalize<keyof typeof Control.method>, ControlMethod>> = {
  CreateFork: { route: "POST forks" },
  ListForks: { route: "GET forks" },
  DeleteFork: { route: "DELETE forks" },
  SaveSnapshot: { route: "POST snapshots" },
  ListSnapshots: { route: "GET snapshots" },
  RestoreSnapshot: { route: "POST snapshots/restore" },
  DeleteSnapshot: { route: "DELETE snapshots" },
  Load: { route: "POST load", bodyField: "manifests" },
  Wait: {
    route: "POST wait",
    queryParamNames: { until: "for" },
    toGrpcResponse: (object) => ({ object: stringifyLossless(object) }),
  },
  WaitAll: {
    route: "POST wait/all",
    queryParamNames: { until: "for" },
    toGrpcResponse: ({ items }) => ({ objects: items.map(stringifyLossless) }),
  },
  GetObject: { route: "POST objects/get", toGrpcResponse: (object) => ({ object: stringifyLossless(object) }) },
  ListObjects: {
    route: "POST objects/list",
    toGrpcResponse: ({ items }) => ({ objects: items.map(stringifyLossless) }),
  },
  DeleteObject: { route: "POST objects/delete" },
  PatchObject: {
    route: "POST objects/patch",
    bodyField: "patch",
    toGrpcResponse: (object) => ({ object: stringifyLossless(object) }),
  },
  ScaleObject: { route: "POST objects/scale", toGrpcResponse: (object) => ({ object: stringifyLossless(object) }) },
  PortForward: { route: "POST port-forward" },
  GetLogs: { route: "POST logs" },
  Exec: { route: "POST exec", bodyField: "stdin" },
  ListEvents: { route: "POST events", toGrpcResponse: ({ items }) => ({ objects: items.map(stringifyLossless) }) },
  Fetch: { route: "POST fetch", queryParamNames: { headers: "header" }, bodyField: "body" },
  Settle: { route: "POST settle" },
  Diagnose: { route: "POST diagnose", bodyField: "failure" },
  Why: { route: "GET why" },
  Check: { route: "POST check" },
  GetClock: { route: "GET clock" },
  AdvanceClock: { route: "POST clock/advance" },
  SettleClock: { route: "POST clock/settle" },
  AddFault: { route: "POST faults" },
  ListFaults: {
    route: "GET faults",
    toGrpcResponse: ({ faults }: { readonly faults: readonly FaultMessage[] }) => ({
      faults: faults.map(toFaultMessage),
    }),
  },
  WaitForFault: { route: "POST faults/wait" },
  RemoveFault: { route: "DELETE faults" },
  ListRequests: {
    route: "GET requests/recorded",
    toGrpcResponse: ({ items, dropped }) => ({ requests: items.map(toRequestMessage), dropped }),
  },
  ClearRequests: { route: "POST requests/recorded" },
  WatchRequests: { route: "GET requests" },
  CreateUser: { route: "POST users", queryParamNames: { groups: "group", lifetime: "for" } },
  GetDns: { route: "GET dns" },
  QueryDns: { route: "GET dns/query", queryParamNames: { client: "from" } },
  GetPage: { route: "GET page" },
};
