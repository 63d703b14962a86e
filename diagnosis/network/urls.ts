/** Finds the URLs at which this machine reaches a Service or an Ingress. */
import { isKind } from "../../api/kinds/conventions.js";
import type { Service, ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import type { Ingress } from "../../api/kinds/schema/api/networking.v1.js";
import { kubectl } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { USAGE } from "../../client/explanations/usage.js";
import {
  ANNOTATION_PREFIX,
  ingressClassOf,
  isServedByProxy,
  LOOPBACK_SUFFIX,
} from "../../client/helpers/ingress-nginx.js";
import { FIRST_UNPRIVILEGED_PORT, LOOPBACK } from "../../host/ports/host-ports.js";
import type { CheckContext } from "../context.js";
import type { CheckSubject } from "../objects/workloads.js";

interface PublishedUrls {
  readonly urls: readonly string[];
  /** Why there is no URL, and what helps. */
  readonly unpublished?: Phrase;
  /** Set if the object is not meant for clients outside the cluster, so that the lack of a URL is no news. */
  readonly isInternal?: boolean;
}

const SCHEMES_BY_PORT: Readonly<Record<number, string>> = {
  3306: "mysql",
  5432: "postgresql",
  6379: "redis",
  27017: "mongodb",
};

function schemeOf({ protocol, appProtocol, name, port }: ServicePort): string {
  if (protocol === "UDP") return "udp";
  const declared = appProtocol ?? name;
  if (declared === "https" || port === 443) return "https";
  return (declared === "http" ? undefined : SCHEMES_BY_PORT[port]) ?? "http";
}

/** kubectl forwards only TCP, and only to the pods that a selector finds. */
function portForwardCommand(service: Service, heldPorts: readonly number[]): Phrase | undefined {
  const port = service.spec?.ports?.find(({ protocol }) => protocol === "TCP")?.port;
  if (!port || !service.spec?.selector) return undefined;
  // The port of a load balancer may be taken, so kubectl then picks a free port.
  const sameNumber = service.spec.type === "LoadBalancer" ? "" : port;
  const localPort = port < FIRST_UNPRIVILEGED_PORT ? 8000 + port : sameNumber;
  return kubectl(
    "port-forward",
    refOf("Service", service),
    `${localPort && heldPorts.includes(localPort) ? "" : localPort}:${port}`,
  );
}

async function findServiceAccess(context: CheckContext, service: Service): Promise<PublishedUrls> {
  const { servicePorts } = context.published();
  const { type, ports = [] } = service.spec ?? {};
  const urls: string[] = [];
  for (const port of ports) {
    const hostPort = await servicePorts?.findHostPort(service, port);
    if (hostPort) urls.push(`${schemeOf(port)}://${LOOPBACK}:${hostPort}`);
  }
  if (urls.length > 0) return { urls };

  let reason = say`mockube cannot open its node ports on this machine, where another program may have them: ${ports.map(({ nodePort }) => nodePort).join(", ")}`;
  if (!ports.some(({ nodePort }) => nodePort)) reason = say`it has no node port, so this machine cannot reach it`;
  else if (!servicePorts)
    reason = say`this machine reaches its node ports only with ${USAGE.publishNodePorts}, and never in a fork`;
  const forward = portForwardCommand(service, servicePorts?.list().map(({ port }) => port) ?? []);
  const isInternal = type !== "NodePort" && type !== "LoadBalancer" && !servicePorts;
  return { urls, unpublished: forward ? say`${reason}; to forward a port, run ${forward}` : reason, isInternal };
}

function urlHostOf(host: string | undefined): string {
  if (!host) return LOOPBACK;
  const name = host.replace("*", "any");
  return `.${name}`.endsWith(LOOPBACK_SUFFIX) ? name : name + LOOPBACK_SUFFIX;
}

/** Cuts a path where it becomes a regular expression. */
const literalPrefixOf = (path: string): string => path.replace(/(?:\.[*+]|[^\w/.~%-]).*/s, "") || "/";

function findIngressAccess(context: CheckContext, ingress: Ingress): PublishedUrls {
  const { port, tlsPort } = context.published().ingress ?? {};
  if (!port) return { urls: [], unpublished: say`this machine reaches Ingresses only with ${USAGE.publishIngress}` };
  if (!isServedByProxy(ingress)) {
    const className = ingressClassOf(ingress) ?? "<none>";
    return {
      urls: [],
      unpublished: say`mockube's Ingress proxy serves it only if you create it with the class nginx or without a class; its class is ${className}`,
    };
  }
  const { rules = [{}], tls = [] } = ingress.spec ?? {};
  const redirects =
    tlsPort !== undefined && ingress.metadata.annotations?.[`${ANNOTATION_PREFIX}ssl-redirect`] !== "false";
  const urls = rules.flatMap(({ host = "", http }) => {
    const names = [host, host.replace(/^[^.]+/, "*")];
    const hasTls = tls.some(({ hosts }) => !hosts?.length || hosts.some((name) => names.includes(name)));
    const origin = redirects && hasTls ? `https://${urlHostOf(host)}:${tlsPort}` : `http://${urlHostOf(host)}:${port}`;
    return (http?.paths ?? [{ path: "/" }]).map(({ path = "/" }) => origin + literalPrefixOf(path));
  });
  return { urls: [...new Set(urls)] };
}

export async function findUrls(context: CheckContext, subject: CheckSubject | undefined): Promise<PublishedUrls> {
  if (!subject) return { urls: [] };
  const { ref, object } = subject;
  if (isKind(object, "Service", ref.kind)) return findServiceAccess(context, object);
  return isKind(object, "Ingress", ref.kind) ? findIngressAccess(context, object) : { urls: [] };
}

/** While the object waits for something else, a missing URL is not worth a line. */
export function describeUrls({ urls, unpublished, isInternal }: PublishedUrls, isIdle: boolean): Phrase[] {
  if (unpublished) return isIdle && !isInternal ? [unpublished] : [];
  return urls.map((url) => say`this machine reaches it at ${url}`);
}
