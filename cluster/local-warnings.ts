/** In the environment `local`, tells a client where its workload or Service will not behave as a tutorial expects. */
import type { Kind } from "../api/kinds/kind.js";
import type { ApiObject } from "../api/kinds/object.js";
import type { Service } from "../api/kinds/schema/api/core.v1.js";
import { isControllerImage } from "../client/helpers/ingress-nginx.js";
import { subjectOf, templateOf } from "../diagnosis/workloads.js";
import { resolveImage } from "../kubelet/identity.js";
import { findImageProfile, findMissingPart } from "../kubelet/images/index.js";
import { parseReference } from "../kubelet/images/reference.js";
import { classifyContainer } from "../kubelet/programs/classify.js";
import type { Services } from "../server/pipeline/types.js";
import { adviseOnRunning } from "../simulation/images/simulated.js";
import type { ControlPlane } from "./types.js";

function canPull({ config }: ControlPlane, image: string): boolean {
  const reference = parseReference(image);
  return typeof reference !== "string" && (config.options.images === "any" || !findMissingPart(reference));
}

function predictPlaceholderImages(plane: ControlPlane, kind: Kind, object: ApiObject | undefined): string[] {
  const spec = object && templateOf(subjectOf(kind.kind, object))?.spec;
  const programs = plane.pods?.programs;
  if (!spec || !programs) return [];
  return [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => {
    const { image = "" } = container;
    if (!canPull(plane, image) || plane.checkContext.isMapped(image)) return [];
    if (programs.hasUserProgram(resolveImage(image).canonicalName)) return [];
    return classifyContainer(programs, container, spec) === "none" ? image : [];
  });
}

/** The text depends only on the image, because kubectl prints identical warnings once. */
function describePlaceholder(image: string): string {
  if (isControllerImage(image))
    return `mockube does not run ${image}. Its own Ingress proxy routes the requests to that container.`;
  const reference = parseReference(image);
  const hasKnownTags = typeof reference !== "string" && findImageProfile(reference)?.versions !== undefined;
  return [
    `a container with the image ${image} will be a placeholder, because mockube does not simulate its command.`,
    "It does no work, passes its probes, and succeeds in a Job.",
    ...(hasKnownTags ? [] : ["Its pull succeeds even if the image or tag does not exist."]),
    adviseOnRunning(image),
  ].join(" ");
}

function warnOfPlaceholders(plane: ControlPlane, kind: Kind, object: ApiObject, old: ApiObject | undefined): string[] {
  // In strict mode, such a container fails instead.
  if (plane.config.options.strict) return [];
  const known = predictPlaceholderImages(plane, kind, old);
  return predictPlaceholderImages(plane, kind, object)
    .filter((image) => !known.includes(image))
    .map(describePlaceholder);
}

/** kubectl shows such a Service at 127.0.0.1 with its own port, which may lead nowhere or to another program. */
async function warnOfMovedPorts({ servicePorts }: ControlPlane, service: Service, old?: Service): Promise<string[]> {
  const balancedPortsOf = (object?: Service) =>
    (object?.spec?.type === "LoadBalancer" && !object.spec.loadBalancerClass && object.spec.ports) || [];
  const warnings: string[] = [];
  for (const port of balancedPortsOf(service)) {
    if (balancedPortsOf(old).some((known) => known.port === port.port)) continue;
    const hostPort = await servicePorts?.findHostPort(service, port);
    if (hostPort && hostPort !== port.port)
      warnings.push(
        `port ${port.port} of this machine is privileged or taken, so mockube serves service ${service.metadata.name} at 127.0.0.1:${hostPort}`,
      );
  }
  return warnings;
}

export const createLocalWarnings =
  (getPlane: () => ControlPlane): Services["warningsAfterWrite"] =>
  async (kind, object, old) => {
    if (!kind.schema.builtIn) return [];
    return kind.kind === "Service"
      ? warnOfMovedPorts(getPlane(), object as Service, old as Service | undefined)
      : warnOfPlaceholders(getPlane(), kind, object, old);
  };
