/** In the environment `local`, tells a client where its workload, autoscaler or Service will not behave as a tutorial expects. */

import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { parseReference } from "../../api/machinery/image-reference.js";
import { refOf } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { isControllerImage } from "../../client/helpers/ingress-nginx.js";
import type { ImageInventory } from "../../containers/contract/index.js";
import { findImageProfile } from "../../kubelet/images/index.js";
import { findProgram } from "../../runtimes/common/tools.js";
import type { Services } from "../../server/pipeline/contracts/types.js";
import { adviseRealImages, formatAdvice } from "../../simulation/images/real-image-advice.js";
import type { ObjectImages } from "../evidence/simulated-images.js";
import type { ClusterEvidence, ClusterListeners, ControlPlane, PlaneWith } from "../plane/types.js";

const hasPodman = (): boolean =>
  process.platform === "linux" && findProgram("podman", process.env.PATH ?? "") !== undefined;

/** The text does not name the object, because kubectl prints identical warnings once. */
function describePlaceholder(image: string, inventory: ImageInventory): string {
  if (isControllerImage(image))
    return `mockube does not run ${image}. Its own Ingress proxy routes the requests to that container.`;
  const reference = parseReference(image);
  const hasKnownTags = typeof reference !== "string" && findImageProfile(reference)?.versions !== undefined;
  return [
    `a container with the image ${image} will be a placeholder, because mockube does not simulate its command.`,
    "It does no work, passes its probes, and succeeds in a Job.",
    ...(hasKnownTags ? [] : ["Its pull succeeds even if the image or tag does not exist."]),
    hasPodman()
      ? formatAdvice(adviseRealImages([image], inventory))
      : "This machine cannot run the real image, because --real-images needs Linux and Podman. To run a local program instead, see mockube run --help.",
  ].join(" ");
}

/** The command in an earlier placeholder's warning lacks a database that is applied later. */
function describeLateDatabase(image: string, inventory: ImageInventory): string[] {
  if (inventory.placeholders.length === 0 || !inventory.databases.includes(image) || !hasPodman()) return [];
  const { flags } = adviseRealImages([], inventory);
  return [
    `the simulated ${image} refuses real drivers. To run it together with the placeholders' images, start a cluster with \`mockube up ${flags}\``,
  ];
}

function warnOfSimulatedImages(
  { config, evidence: { simulatedImages } }: PlaneWith<"config" | "evidence">,
  kind: Kind,
  object: ApiObject,
  old: ApiObject | undefined,
): string[] {
  // In strict mode, an unsimulated container fails instead of becoming a placeholder.
  if (config.options.strict) return [];
  const images = simulatedImages.predict(kind.kind, object);
  const known = old && simulatedImages.predict(kind.kind, old);
  const listNew = (list: keyof ObjectImages): string[] =>
    images[list].filter((image) => !known?.[list].includes(image));
  const placeholders = listNew("placeholders");
  return placeholders.length > 0
    ? placeholders.map((image) => describePlaceholder(image, simulatedImages.list()))
    : listNew("databases").flatMap((image) => describeLateDatabase(image, simulatedImages.list()));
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
  const { describeAssumedUsage } = await import("../../diagnosis/why/assumed-usage.js");
  return describeAssumedUsage(evidence.checkContext, autoscaler).map(translatorFor(evidence.checkContext));
}

export const createLocalWarnings =
  (getPlane: () => ControlPlane): Services["warningsAfterWrite"] =>
  async (kind, object, old) => {
    if (!kind.schema.builtIn) return [];
    const plane = getPlane();
    if (kind.kind === "HorizontalPodAutoscaler")
      return old ? [] : warnOfAssumedUsage(plane.evidence, refOf(kind.kind, object));
    if (kind.kind !== "Service") return warnOfSimulatedImages(plane, kind, object, old);
    const [service, oldService] = [object as Service, old as Service | undefined];
    return [
      ...(await warnOfBalancedPorts(plane.listeners, service, oldService)),
      ...(await warnOfClosedNodePorts(plane.listeners, service, oldService)),
    ];
  };
