/** Converts flag values to the options of `startCluster`, and reads the files that they name. */

import { getRelease } from "../../../api/kinds/releases/index.js";
import { parseDuration } from "../../../api/kinds/time.js";
import { UserError } from "../../../host/user-error.js";
import { readTokenFile } from "../../../server/auth/token-file.js";
import { validatePluginFlags } from "../../../server/pipeline/admission/plugin-flags.js";
import { readTextFile } from "../../manifests/text-file.js";
import { loadAdmissionSettings } from "../admission-config.js";
import type { ClusterOptions } from "../index.js";
import { createPrograms } from "./image-modules.js";
import { DIRECT_FLAGS, type FlagValues } from "./types.js";

const listenOn = (port: number | undefined): { port: number } | undefined =>
  port === undefined ? undefined : { port };

/** Builds all cluster options except the audit log, which the caller must open and close itself. */
export async function toClusterOptions(flags: FlagValues, warn: (line: string) => void): Promise<ClusterOptions> {
  const { nodePools, tokenAuthFile } = flags;
  const grpc = listenOn(flags.grpcPort);
  const ingress = listenOn(flags.publishIngress);
  if (flags.grpcPlaintext && !grpc) throw new UserError("--grpc-plaintext requires --grpc-port");
  if (flags.publishIngressTls !== undefined && !ingress)
    throw new UserError("--publish-ingress-tls requires --publish-ingress");
  if (flags.gatewayClasses?.length && !flags.gatewayApi)
    throw new UserError("--gateway-classes requires --gateway-api");
  if (flags.publishGateway && !flags.gatewayApi) throw new UserError("--publish-gateway requires --gateway-api");
  const plugins = { enable: flags.enableAdmissionPlugins, disable: flags.disableAdmissionPlugins };
  const pluginErrors = validatePluginFlags(plugins, getRelease(flags.kubernetesVersion));
  if (pluginErrors.length > 0) throw new UserError(pluginErrors);

  return {
    ...Object.fromEntries(DIRECT_FLAGS.map((key) => [key, flags[key]])),
    state: flags.memory ? undefined : flags.state,
    nodePools:
      typeof nodePools === "string" ? await (await import("../node-pools.js")).readNodePools(nodePools) : nodePools,
    controllers: flags.controllers?.[0] === "none" ? false : flags.controllers,
    nodeMonitorGracePeriodMs: flags.nodeMonitorGracePeriod ? parseDuration(flags.nodeMonitorGracePeriod) : undefined,
    programs: createPrograms(flags),
    control: listenOn(flags.controlPort),
    etcd: listenOn(flags.etcdPort),
    dns: {
      corefile: flags.corefile,
      pods: flags.dnsPods,
      upstream: flags.dnsUpstream,
      extra: flags.dnsExtra,
      grpc: grpc && { ...grpc, plaintext: flags.grpcPlaintext },
    },
    serviceClusterIPRange: flags.serviceClusterIpRange,
    publishNodePorts: flags.publishNodeports && warn,
    publishIngress: ingress && { ...ingress, tlsPort: flags.publishIngressTls },
    tokens: tokenAuthFile ? readTokenFile(await readTextFile(tokenAuthFile), tokenAuthFile) : undefined,
    admission: await loadAdmissionSettings(flags.admissionControlConfigFile, warn, plugins),
    services: flags.service,
  };
}
