/** In the environment `local`, tells a client where its workload, autoscaler or Service will not behave as a tutorial expects. */

import type { Kind } from "../api/kinds/kind.js";
import type { ApiObject } from "../api/kinds/object.js";
import type { Service } from "../api/kinds/schema/api/core.v1.js";
import { type NamedObject, refOf } from "../client/component/journal.js";
import { inEnglish } from "../client/component/phrase.js";
import { isControllerImage } from "../client/helpers/ingress-nginx.js";
import { subjectOf, templateOf } from "../diagnosis/workloads.js";
import { resolveImage } from "../kubelet/identity.js";
import { findImageProfile, findMissingPart } from "../kubelet/images/index.js";
import { parseReference } from "../kubelet/images/reference.js";
import { classifyContainer } from "../kubelet/programs/classify.js";
import { findProgram } from "../runtimes/host/tools.js";
import type { Services } from "../server/pipeline/types.js";
import { adviseOnRunning } from "../simulation/images/simulated.js";
import type { SharedClusterConfig } from "./resolved-config.js";
import type { ClusterEvidence, ClusterListeners, ControlPlane, PlaneWith } from "./types.js";

function canPull(config: SharedClusterConfig, image: string): boolean {
  const reference = parseReference(image);
  return typeof reference !== "string" && (config.options.images === "any" || !findMissingPart(reference));
}

function predictPlaceholderImages(
  plane: PlaneWith<"config" | "components" | "evidence">,
  kind: Kind,
  object: ApiObject | undefined,
): string[] {
  const spec = object && templateOf(subjectOf(kind.kind, object))?.spec;
  const programs = plane.components.pods?.programs;
  if (!spec || !programs) return [];
  return [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => {
    const { image = "" } = container;
    if (!canPull(plane.config, image) || plane.evidence.checkContext.isMapped(image)) return [];
    if (programs.hasUserProgram(resolveImage(image).canonicalName)) return [];
    // A mount could hold a command, but hardly the entry point of an image.
    const volumeMounts = container.command || container.args ? container.volumeMounts : [];
    return classifyContainer(programs, { ...container, volumeMounts }, spec) === "none" ? image : [];
  });
}

const hasPodman = (): boolean =>
  process.platform === "linux" && findProgram("podman", process.env.PATH ?? "") !== undefined;

/** The text depends only on the image, because kubectl prints identical warnings once. */
function describePlaceholder(config: SharedClusterConfig, image: string): string {
  if (isControllerImage(image))
    return `mockube does not run ${image}. Its own Ingress proxy routes the requests to that container.`;
  const reference = parseReference(image);
  const hasKnownTags = typeof reference !== "string" && findImageProfile(reference)?.versions !== undefined;
  return [
    `a container with the image ${image} will be a placeholder, because mockube does not simulate its command.`,
    "It does no work, passes its probes, and succeeds in a Job.",
    ...(hasKnownTags ? [] : ["Its pull succeeds even if the image or tag does not exist."]),
    hasPodman()
      ? adviseOnRunning(image, config.options.realImages)
      : "This machine cannot run the real image, because --real-images needs Linux and Podman. To run a local program instead, see mockube run --help.",
  ].join(" ");
}

function warnOfPlaceholders(
  plane: PlaneWith<"config" | "components" | "evidence">,
  kind: Kind,
  object: ApiObject,
  old: ApiObject | undefined,
): string[] {
  // In strict mode, such a container fails instead.
  if (plane.config.options.strict) return [];
  const known = predictPlaceholderImages(plane, kind, old);
  return predictPlaceholderImages(plane, kind, object)
    .filter((image) => !known.includes(image))
    .map((image) => describePlaceholder(plane.config, image));
}

/** A load balancer either takes a port from the user, or is not at the port that kubectl shows. */
async function warnOfBalancedPorts(
  { servicePorts }: ClusterListeners,
  service: Service,
  old?: Service,
): Promise<string[]> {
  const balancedPortsOf = (object?: Service) =>
    (object?.spec?.type === "LoadBalancer" && !object.spec.loadBalancerClass && object.spec.ports) || [];
  const warnings: string[] = [];
  for (const port of balancedPortsOf(service)) {
    if (balancedPortsOf(old).some((known) => known.port === port.port)) continue;
    const hostPort = await servicePorts?.findHostPort(service, port);
    if (hostPort === port.port)
      warnings.push(
        `service ${service.metadata.name} now holds port ${hostPort} of this machine; delete the Service to free the port for another program or port-forward`,
      );
    else if (hostPort)
      warnings.push(
        `port ${port.port} of this machine is privileged or taken, so mockube serves service ${service.metadata.name} at 127.0.0.1:${hostPort}`,
      );
  }
  return warnings;
}

async function warnOfClosedNodePorts(
  { servicePorts }: ClusterListeners,
  service: Service,
  old?: Service,
): Promise<string[]> {
  if (!servicePorts) return [];
  await servicePorts.whenPortsOpen();
  return servicePorts
    .listClosedNodePorts(service)
    .filter((port) => !old?.spec?.ports?.some(({ nodePort }) => nodePort === port))
    .map(
      (port) => `node port ${port} is taken on this machine, so it does not lead to service ${service.metadata.name}`,
    );
}

async function warnOfAssumedUsage(evidence: ClusterEvidence, autoscaler: NamedObject): Promise<string[]> {
  const { describeAssumedUsage } = await import("../diagnosis/assumed-usage.js");
  return describeAssumedUsage(evidence.checkContext, autoscaler).map(inEnglish);
}

export const createLocalWarnings =
  (getPlane: () => ControlPlane): Services["warningsAfterWrite"] =>
  async (kind, object, old) => {
    if (!kind.schema.builtIn) return [];
    const plane = getPlane();
    if (kind.kind === "HorizontalPodAutoscaler")
      return old ? [] : warnOfAssumedUsage(plane.evidence, refOf(kind.kind, object));
    if (kind.kind !== "Service") return warnOfPlaceholders(plane, kind, object, old);
    const [service, oldService] = [object as Service, old as Service | undefined];
    return [
      ...(await warnOfBalancedPorts(plane.listeners, service, oldService)),
      ...(await warnOfClosedNodePorts(plane.listeners, service, oldService)),
    ];
  };
