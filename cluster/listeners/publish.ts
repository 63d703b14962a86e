/** Opens the ports of this machine that lead to a cluster's Ingresses, Gateways and Services. */

import { ServicePortPublisher } from "../network/node-ports.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ControlPlane } from "../plane/types.js";
import { PortClaims } from "../state/port-claims.js";

async function serveIngresses(plane: ControlPlane, onNotice: (notice: string) => void): Promise<void> {
  const { config } = plane;
  const { shutdown } = plane.lifecycle;
  const { publishIngress } = config.options;
  const { servesIngressOnNodes, opensLocalIngress } = launcherSettings(config.options);
  const isLocal = config.environment === "local";
  if (!publishIngress && !servesIngressOnNodes && !isLocal) return;
  const ingress = await import("../ingress/index.js");
  // Many tutorials install ingress-nginx, which Helm refuses if its IngressClass exists.
  if (!isLocal) await ingress.ensureIngressClass(plane.api.client);
  ingress.startIngressStatus(plane, shutdown);
  if (servesIngressOnNodes) await ingress.serveIngressOnNodes(plane);
  if (publishIngress)
    plane.listeners.ingress = await ingress.openIngress(plane, publishIngress, shutdown).catch((error) => {
      throw Object.assign(error, {
        flag: error.port === publishIngress.port ? "--publish-ingress" : "--publish-ingress-tls",
      });
    });
  else if (opensLocalIngress) plane.listeners.ingress = await ingress.openLocalIngress(plane, onNotice);
}

async function publishServices(plane: ControlPlane): Promise<void> {
  const { config } = plane;
  const { informers } = plane.api;
  const { pods } = plane.components;
  const { shutdown } = plane.lifecycle;
  const { publishNodePorts } = config.options;
  // Without kubelets, no pod would answer.
  if (!publishNodePorts || !pods) return;
  const folder = plane.storage.kind === "state-folder" ? plane.storage.folder : undefined;
  const publisher = new ServicePortPublisher({
    informers,
    claims: new PortClaims(() => (plane.storage.store.findLoss?.() ? undefined : folder)),
    includesLoadBalancers: config.environment === "local",
    connect: pods.streamingRuntime.connect,
    bindUdp: pods.bindUdp,
    warn: publishNodePorts === true ? (line) => config.log.warn({}, line) : publishNodePorts,
  });
  plane.listeners.servicePorts = publisher;
  shutdown.add(() => publisher.stop());
  await publisher.whenPortsOpen();
}

export async function publishPorts(plane: ControlPlane, onNotice: (notice: string) => void): Promise<void> {
  if (plane.config.options.publishGateway) await (await import("./gateway-ports.js")).publishGateways(plane);
  await serveIngresses(plane, onNotice);
  // Services come last, so that they cannot take a port that an option names.
  await publishServices(plane);
}
