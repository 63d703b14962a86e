/** Probes and Services that refer to ports which containers do not declare, or do not listen on. */
import type { Container, ContainerPort, PodSpec, Service, ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { isAddon } from "../../client/helpers/addons.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import { HANDLERS, PROBES } from "../containers/inspected.js";
import { settingsOf, withoutComments } from "../containers/settings.js";
import type { CheckContext, CheckRule } from "../context.js";
import { findSockets } from "../evidence/process-sockets.js";
import { describeClosedPort, isClosed } from "../evidence/sockets.js";
import { formatList, formatObject, type OwnFinding } from "../findings/finding.js";
import { reachablePorts, retarget } from "../network/endpoints.js";
import { hasReplacedEndpoints } from "../network/written-endpoints.js";
import { declaredPorts, selectedPods, selectorOf } from "../objects/services.js";
import { isMisspelling } from "../objects/similar-names.js";
import { type CheckSubject, podSpecField, podSpecOf, podsOf, topWorkloadOf } from "../objects/workloads.js";
import { selectedPodSpecs } from "../references/selectors.js";

const declares = (ports: readonly ContainerPort[], port: string | number, protocol?: string): boolean =>
  ports.some(
    (declared) =>
      (declared.name === port || declared.containerPort === port) &&
      (!protocol || (declared.protocol ?? "TCP") === protocol),
  );

/** The address of another server, such as `postgres://user@db:5432`. Its port says nothing about this pod. */
const REMOTE_ADDRESS = /(?:\/\/|@)(?!localhost:)[a-z][\w.-]*:\d+/g;

/** Whether the pod's arguments, environment or configuration files have the number, so that it is probably served. */
function isPortConfigured(informers: Informers, namespace: string | undefined, spec: PodSpec, port: number): boolean {
  const number = new RegExp(`(?<![\\w.-])${port}(?![\\w%]|\\.\\d)`);
  return containersWithFields(spec).some(([container]) =>
    settingsOf(informers, namespace ?? "", spec, container).some(({ text }) =>
      number.test(withoutComments(text).replace(REMOTE_ADDRESS, "")),
    ),
  );
}

const isPortProbed = (spec: PodSpec, port: number): boolean =>
  containersWithFields(spec).some(([container]) =>
    PROBES.some((probe) => HANDLERS.some((handler) => container[probe]?.[handler]?.port === port)),
  );

/** Whether the pods are ready with nothing skipped, which proves that their startup and readiness probes succeeded. */
function hasPassedProbes({ informers, skippedCommands }: CheckContext, subject: CheckSubject): boolean {
  const pods = podsOf(informers, subject);
  return (
    pods.length > 0 &&
    pods.every(
      (pod) =>
        isPodReady(pod) &&
        pod.spec.containers.every(({ name }) =>
          skippedCommands(pod.metadata.uid ?? "", name).every(
            ({ source }) => source === "settings" || source === "placeholder",
          ),
        ),
    )
  );
}

const formatPort = (port: string | number, protocol = "TCP"): string =>
  protocol === "TCP" ? `${port}` : `${port}/${protocol}`;

function listPorts(ports: readonly ContainerPort[]): Phrase[] {
  const choices = ports.map(
    ({ name, containerPort, protocol }) => `${formatPort(containerPort, protocol)}${name ? ` (${name})` : ""}`,
  );
  return choices.length > 0 ? [say`the declared ports are: ${formatList(choices)}`] : [];
}

interface ProbePortUse {
  /** The container's field, such as `readinessProbe`. */
  readonly probe: string;
  /** The probe's field, such as `httpGet`. */
  readonly handler: string;
  readonly port: string | number;
}

function isProbePortAcceptable(
  spec: PodSpec,
  { ports = [] }: Container,
  port: string | number,
  host?: string,
): boolean {
  if (declares(ports, port)) return true;
  // A named port is reported even if another container declares it, because the kubelet looks only at the
  // container's own ports.
  if (typeof port === "string") return false;
  // Accept a port number if the probe has its own host, the container declares no ports, or another container
  // declares it.
  return Boolean(host) || ports.length === 0 || declares(declaredPorts(spec), port);
}

/** Returns the probes of a container that use an undeclared port. */
function undeclaredProbes(spec: PodSpec, container: Container): ProbePortUse[] {
  const uses: ProbePortUse[] = [];
  for (const probe of PROBES) {
    for (const handler of HANDLERS) {
      const { port, host }: { port?: string | number; host?: string } = container[probe]?.[handler] ?? {};
      if (port !== undefined && !isProbePortAcceptable(spec, container, port, host))
        uses.push({ probe, handler, port });
    }
  }
  return uses;
}

/** Reports probes that use undeclared ports. Probes usually share a port, so each port is reported once. */
export const checkProbePorts: CheckRule = (context, subject) => {
  const spec = podSpecOf(subject);
  return containersWithFields(spec).flatMap(([container, field]) => {
    const undeclared = undeclaredProbes(spec, container);
    return [...new Set(undeclared.map(({ port }) => port))].map((port): OwnFinding => {
      const uses = undeclared.filter((use) => use.port === port);
      const probes = uses.map(({ probe }) => probe).join("/");
      const isProven = uses.some(({ probe }) => probe !== "livenessProbe") && hasPassedProbes(context, subject);
      const isServed =
        typeof port === "number" &&
        (isProven || isPortConfigured(context.informers, subject.ref.namespace, spec, port));
      return {
        severity: isServed ? "note" : "warning",
        code: "UndeclaredProbePort",
        field: podSpecField(subject.ref, `${field}.${uses[0].probe}.${uses[0].handler}.port`),
        isMismatch: true,
        message: say`the ${probes} of container ${container.name} uses port ${port}, which the container does not declare`,
        facts: listPorts(container.ports ?? []),
      };
    });
  });
};

/** How many of a Service's ready pods are examined for each port. */
const MAX_EXAMINED_PODS = 3;

/** Reports a target port that is certain to be closed in all examined pods. No pod is woken or connected to. */
function checkClosedPort(
  context: CheckContext,
  service: Service,
  servicePort: ServicePort,
): (Pick<OwnFinding, "message" | "fix"> & { readonly severity: "warning" | "note"; readonly field?: "" }) | undefined {
  const { port, targetPort = port, protocol = "TCP" } = servicePort;
  const { namespace } = service.metadata;
  const selector = selectorOf(service);
  if (!selector || protocol !== "TCP") return undefined;
  const pods = selectedPods(context.informers, namespace, selector).filter(isPodReady).slice(0, MAX_EXAMINED_PODS);
  // The add-ons serve only some of the real ones' ports.
  if (pods.some(isAddon)) return undefined;
  const results = pods.map((pod) => {
    const { metadata, spec } = pod;
    const target =
      typeof targetPort === "number"
        ? targetPort
        : declaredPorts(spec).find((other) => other.name === targetPort)?.containerPort;
    const open = target && !spec.hostNetwork ? findSockets(context, pod, target) : undefined;
    return target && open && isClosed(target, open) ? { name: metadata.name ?? "", target, open } : undefined;
  });
  const [closed] = results;
  if (!closed || results.includes(undefined)) return undefined;
  const { name, target, open } = closed;
  const isOnLocalhost = open.some((socket) => socket.port === target);
  // The clients of a headless Service choose the pods' port themselves.
  if (service.spec.clusterIP === "None" && !isOnLocalhost) return undefined;
  return {
    ...(isOnLocalhost && { field: "" }),
    // Without any open port, the server may still be starting.
    severity: open.length > 0 ? "warning" : "note",
    message: say`port ${port} forwards to port ${target}, which is closed: ${describeClosedPort(name, target, open)}`,
    fix: isOnLocalhost ? undefined : retarget(service, servicePort, reachablePorts(open), declaredPorts(pods[0].spec)),
  };
}

/** Returns where a pod listens instead, if it certainly does not serve the port. */
function findOtherSockets(context: CheckContext, pod: Pod, port: number): readonly NetworkAddress[] | undefined {
  if (pod.spec.hostNetwork || isAddon(pod)) return undefined;
  const open = findSockets(context, pod, port);
  if (!open || !isClosed(port, open)) return undefined;
  const mayBeStarting =
    open.length === 0 && declaredPorts(pod.spec).some(({ containerPort }) => containerPort === port);
  return mayBeStarting ? undefined : open;
}

/** Examines one ready pod of each workload. If none serves the port, `checkClosedPort` reports it instead. */
export const checkServedPorts: CheckRule<Service> = (context, { ref, object: service }) => {
  const { informers } = context;
  const { metadata, spec } = service;
  const pods = selectorOf(service) ? selectedPods(informers, metadata.namespace, spec.selector).filter(isPodReady) : [];
  const byWorkload = new Map(pods.map((pod) => [formatObject(topWorkloadOf(informers, pod).ref), pod]));
  // A headless Service may select a pod only to give it a DNS name.
  const isOnlyNamed = (pod: Pod): boolean => spec.clusterIP === "None" && pod.spec.subdomain === metadata.name;
  return (spec.ports ?? []).flatMap(({ targetPort: port, protocol }): OwnFinding[] => {
    // A pod without a named target port is no endpoint for it, so only numbers can lead to a closed port.
    if (typeof port !== "number" || protocol !== "TCP") return [];
    const examined = [...byWorkload].map(([name, pod]) => ({ name, pod, open: findOtherSockets(context, pod, port) }));
    const others = examined.filter(({ open }) => !open).map(({ name }) => name);
    const closed = examined.find(({ pod, open }) => open && !isOnlyNamed(pod));
    if (!closed?.open || others.length === 0) return [];
    const message = say`not all of its pods serve its port: ${describeClosedPort(closed.name, port, closed.open)}`;
    const facts = [say`it also selects ${formatList(others)}`];
    const location = { object: ref, field: "spec.selector", isMismatch: true };
    return [{ severity: "warning", code: "ClosedTargetPort", ...location, message, facts }];
  });
};

/** A port that is not certainly needed may be switched off, and then is not meant for any other port of the pods. */
function retargetName(service: Service, port: ServicePort, declared: readonly ContainerPort[], isNeeded: boolean) {
  const served = declared.flatMap(({ protocol = "TCP", containerPort }) =>
    protocol === port.protocol ? containerPort : [],
  );
  return isNeeded || served.includes(port.port) ? retarget(service, port, served, declared) : undefined;
}

/** Reports each `targetPort` of a Service that is closed, or that none of the selected pods declares. */
export const checkTargetPorts: CheckRule<Service> = (context, service) => {
  const { informers } = context;
  const { ports = [], clusterIP } = service.object.spec;
  const specs = selectedPodSpecs(informers, service.object);
  // The port is meant for the addresses that the selector has replaced.
  if (specs.length === 0 || hasReplacedEndpoints(informers, service.object)) return [];
  const declared = specs.flatMap(declaredPorts);

  // An unknown `targetPort` name matters less for a headless Service, whose clients connect to the pods directly. As
  // long as another port has endpoints, DNS still returns the pods' IP addresses, and only this port's SRV records are
  // missing.
  const isHeadless = clusterIP === "None";
  const hasEndpoints = ports.some(
    ({ targetPort, protocol }) => typeof targetPort !== "string" || declares(declared, targetPort, protocol),
  );
  const unknownNameSeverity = (port: number, name: string): OwnFinding["severity"] => {
    if (!hasEndpoints) return "error";
    // A port that the pods have under no name may be switched off, such as a TLS port or the peer port of one replica.
    const isRenamed = declared.some((other) => other.containerPort === port);
    if (!isHeadless) return isRenamed ? "error" : "warning";
    return isRenamed || declared.some((other) => isMisspelling(name, other.name ?? "")) ? "warning" : "note";
  };

  return ports.flatMap(({ name, port, targetPort = port, protocol = "TCP" }, i): OwnFinding[] => {
    const target = formatPort(targetPort, protocol);
    const common = {
      field: `spec.ports[${name || i}].targetPort`,
      isMismatch: true,
      facts: listPorts(declared),
    };
    const isDeclared = declares(declared, targetPort, protocol);
    const closed = checkClosedPort(context, service.object, ports[i]);
    const code = isDeclared || declared.length === 0 ? "ClosedTargetPort" : "UndeclaredTargetPort";
    if (closed && (closed.severity === "warning" || code === "ClosedTargetPort"))
      return [{ ...common, ...closed, code }];
    if (isDeclared) return [];
    if (typeof targetPort === "string") {
      const message = say`port ${port} has no endpoints, because no selected pod has a port named ${target}`;
      const severity = unknownNameSeverity(port, targetPort);
      const fix = retargetName(service.object, ports[i], declared, severity === "error");
      return [{ ...common, severity, code: "UnknownTargetPort", message, fix }];
    }
    if (declared.length === 0 || isHeadless) return [];
    const message = say`port ${port} forwards to port ${target}, which no selected pod declares`;
    const isServed = specs.some(
      (spec) => isPortProbed(spec, targetPort) || isPortConfigured(informers, service.ref.namespace, spec, targetPort),
    );
    return [{ ...common, severity: isServed ? "note" : "warning", code: "UndeclaredTargetPort", message }];
  });
};
