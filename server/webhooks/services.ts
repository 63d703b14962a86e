/** Finds the address behind a webhook's service. Source: apiserver pkg/util/proxy ResolveCluster. */
import type { Duplex } from "node:stream";
import { service } from "../../api/kinds/core/service/index.js";
import { endpointSlice } from "../../api/kinds/discovery/endpointslice/index.js";
import { storageKey, storagePrefix } from "../../api/kinds/kind.js";
import type { Endpoint } from "../../api/kinds/schema/api/discovery.v1.js";
import { quote } from "../../api/machinery/field.js";
import type { StoreView } from "../../storage/store.js";
import { decodeEntry } from "../objects/entries.js";
import type { StreamingRuntime } from "../transport/streaming-runtime.js";
import type { FindService } from "./client.js";
import { GoDialError, networkUnreachableError } from "./connections.js";
import { SimulatedServiceError } from "./errors.js";
import { formatGoNetworkError } from "./go-errors.js";
import { isLoopbackAddress, type ProgramAddress, parseProgramAddress, SERVED_AT_ANNOTATION } from "./programs.js";

const SERVICE_NAME_LABEL = "kubernetes.io/service-name";

/** How to reach services. */
export interface ServiceRouting {
  /**
   * The addresses of programs outside the cluster that act as Service backends. The key is `NAME.NAMESPACE`, or
   * `NAME.NAMESPACE:PORT` for one port.
   */
  readonly externalServices?: ReadonlyMap<string, ProgramAddress>;
  /** Whether simulated pods refuse connections. By default, callers get a SimulatedServiceError instead. */
  readonly refusesSimulatedPods?: boolean;
  /**
   * Blocks all external addresses except `externalServices`, for clusters whose administrators must not reach the
   * host's network.
   */
  readonly blocksExternalAddresses?: boolean;
  /** Returns the runtime that connects to running pods, or undefined if the cluster runs no pods. */
  streamingRuntime?(): Pick<StreamingRuntime, "connect" | "explainUnserved"> | undefined;
}

/**
 * Returns the address of the external program that the user configured as a Service's backend, if any. Throws if the
 * Service's served-at annotation is not a loopback address.
 */
export function findServiceProgram(
  programs: ServiceRouting["externalServices"],
  namespace: string,
  name: string,
  port: number,
  annotations: ResolvedService["annotations"],
): ProgramAddress | undefined {
  const serviceName = `${name}.${namespace}`;
  return (
    programs?.get(`${serviceName}:${port}`) ??
    programs?.get(serviceName) ??
    parseServedAt(name, annotations[SERVED_AT_ANNOTATION])
  );
}

/** The address at which the API server reaches a Service. */
interface ResolvedService {
  /** The cluster IP, or the external name. */
  readonly host: string;
  /** Whether the Service's type is ExternalName. */
  readonly isExternal: boolean;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Looks up a Service's address. Throws upstream's error if it cannot be routed to. */
export function resolveService(store: StoreView, namespace: string, name: string, port: number): ResolvedService {
  const entry = store.get(storageKey(service, namespace, name));
  if (!entry) throw new Error(`service ${quote(name)} not found`);
  const { metadata, spec } = decodeEntry(entry, service);
  const { type, clusterIP = "", externalName = "", ports } = spec;
  const isExternal = type === "ExternalName";
  if (type === "ClusterIP" && clusterIP === "None") throw new Error('cannot route to service with ClusterIP "None"');
  if (!isExternal && !ports?.some((item) => item.port === port))
    throw new Error(`no service port ${port} found for service ${quote(name)}`);
  return { host: isExternal ? externalName : clusterIP, isExternal, annotations: metadata.annotations ?? {} };
}

/**
 * Resolves a Service to a program that the user has configured, its ExternalName, or its pods, in that order. A cluster
 * IP is never dialed on the real network, where it may belong to another machine.
 */
export function createServiceResolver(
  store: StoreView,
  {
    externalServices,
    refusesSimulatedPods = false,
    blocksExternalAddresses = false,
    streamingRuntime,
  }: ServiceRouting = {},
): FindService {
  return (namespace, name, port) => {
    const { host, isExternal, annotations } = resolveService(store, namespace, name, port);
    // A cluster that must not reach the host's network ignores the served-at annotation.
    const program = findServiceProgram(
      externalServices,
      namespace,
      name,
      port,
      blocksExternalAddresses ? {} : annotations,
    );
    if (program) return program;
    if (isExternal && blocksExternalAddresses) throw networkUnreachableError(host, port);
    if (isExternal) return { host, port };

    const podRuntime = streamingRuntime?.();
    const unserved = podRuntime?.explainUnserved?.({ kind: "Service", namespace, name });
    if (unserved) throw new GoDialError(`${dialErrorMessage("ECONNREFUSED", host, port)}: ${unserved}`);
    if (!hasReadyEndpoint(store, namespace, name)) throw new GoDialError(dialErrorMessage("ECONNREFUSED", host, port));
    const noBackendError = (): Error => {
      const refusedMessage = dialErrorMessage("ECONNREFUSED", host, port);
      return refusesSimulatedPods
        ? new GoDialError(refusedMessage)
        : new SimulatedServiceError(refusedMessage, simulatedWarning(`${name}.${namespace}`));
    };
    if (!podRuntime) throw noBackendError();
    return { host, port, connect: () => connectToPod(podRuntime, host, port, noBackendError) };
  };
}

/** Connects to a pod behind a cluster IP. Throws `noBackendError()` if the server there is only simulated. */
async function connectToPod(
  podRuntime: Pick<StreamingRuntime, "connect">,
  host: string,
  port: number,
  noBackendError: () => Error,
): Promise<Duplex> {
  const connection = await podRuntime.connect(host, port).catch(({ code }: NodeJS.ErrnoException) => {
    // EHOSTUNREACH means that the endpoint is not a pod, so it represents a server outside the cluster.
    throw code === "EHOSTUNREACH" ? noBackendError() : new GoDialError(dialErrorMessage(code, host, port));
  });
  if (!connection.isSimulated) return connection;
  connection.destroy();
  throw noBackendError();
}

/** Returns Go's message for a connection that failed with the Node error code `code`. */
function dialErrorMessage(code: string | undefined, address: string, port: number): string {
  const nodeError = Object.assign(new Error(code), { code, syscall: "connect", address, port });
  return formatGoNetworkError(nodeError, address, "");
}

function parseServedAt(name: string, text: string | undefined): ProgramAddress | undefined {
  if (text === undefined) return undefined;
  const program = parseProgramAddress(text);
  if (program && isLoopbackAddress(program)) return program;
  throw new Error(
    `annotation ${SERVED_AT_ANNOTATION} of service ${quote(name)} must be an address of this machine, such as 127.0.0.1:9443, not ${quote(text)}`,
  );
}

const simulatedWarning = (serviceName: string): string =>
  `the webhook behind service ${quote(serviceName)} was not asked, because its pods are only simulated; ` +
  `to run it on this machine, use mockube run, or start mockube with --service ${serviceName}=127.0.0.1:PORT`;

/** Whether the service has a ready endpoint. */
function hasReadyEndpoint(store: StoreView, namespace: string, name: string): boolean {
  const slices = store
    .list(`${storagePrefix(endpointSlice)}${namespace}/`)
    .entries.map((entry) => decodeEntry(entry, endpointSlice));
  return slices.some(
    ({ metadata, endpoints }) =>
      metadata.labels?.[SERVICE_NAME_LABEL] === name &&
      (endpoints as Endpoint[] | null)?.some(({ conditions }) => conditions?.ready ?? true),
  );
}
