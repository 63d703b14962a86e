/** Opens the ports of this machine that lead to a cluster's Ingresses, Gateways and Services. */

import path from "node:path";
import { launcherSettings } from "../launcher-settings.js";
import { PortClaims } from "../state/port-claims.js";
import type { ControlPlane } from "../types.js";
import { ServicePortPublisher } from "./node-ports.js";

async function serveIngresses(plane: ControlPlane, onNotice: (notice: string) => void): Promise<void> {
  const { shutdown, config } = plane;
  const { publishIngress } = config.options;
  const { servesIngressOnNodes, opensLocalIngress } = launcherSettings(config.options);
  const isLocal = config.environment === "local";
  if (!publishIngress && !servesIngressOnNodes && !isLocal) return;
  const ingress = await import("./ingress/index.js");
  // Many tutorials install ingress-nginx, which Helm refuses if its IngressClass exists.
  if (!isLocal) await ingress.ensureIngressClass(plane.client);
  ingress.startIngressStatus(plane, shutdown);
  if (servesIngressOnNodes) await ingress.serveIngressOnNodes(plane);
  if (publishIngress)
    plane.ingress = await ingress.openIngress(plane, publishIngress, shutdown).catch((error) => {
      throw Object.assign(error, {
        flag: error.port === publishIngress.port ? "--publish-ingress" : "--publish-ingress-tls",
      });
    });
  else if (opensLocalIngress) plane.ingress = await ingress.openLocalIngress(plane, onNotice);
}

async function publishServices(plane: ControlPlane): Promise<void> {
  const { informers, pods, config, shutdown } = plane;
  const { publishNodePorts, state } = config.options;
  // Without kubelets, no pod would answer.
  if (!publishNodePorts || !pods) return;
  const folder = state && path.resolve(state);
  const publisher = new ServicePortPublisher({
    informers,
    claims: new PortClaims(() => (plane.store.findLoss?.() ? undefined : folder)),
    includesLoadBalancers: config.environment === "local",
    connect: pods.streamingRuntime.connect,
    bindUdp: pods.bindUdp,
    warn: publishNodePorts === true ? (line) => config.log.warn({}, line) : publishNodePorts,
  });
  plane.servicePorts = publisher;
  shutdown.add(() => publisher.stop());
  await publisher.whenPortsOpen();
}

export async function publishPorts(plane: ControlPlane, onNotice: (notice: string) => void): Promise<void> {
  if (plane.config.options.publishGateway) await (await import("./gateway/publish.js")).publishGateways(plane);
  await serveIngresses(plane, onNotice);
  // Services come last, so that they cannot take a port that an option names.
  await publishServices(plane);
}
