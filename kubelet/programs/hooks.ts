/** Runs the postStart and preStop hooks of containers. Source: pkg/kubelet/lifecycle/handlers.go. */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Clock } from "../../client/component/types.js";
import type { Containers, OnSkipped } from "../../containers/container.js";
import { httpFallbackEvent, type PodEvent } from "../events.js";
import { resolveProbePort } from "../ports.js";
import type { ContainerRuntime } from "../runtime-manager/runtime.js";
import { execInContainer } from "./exec.js";
import { gatewayOf, NotTlsError, type ProbeRequest, sendHttpGet } from "./http.js";

interface HookContext {
  readonly kubernetesVersion: string;
  readonly containers: Containers;
  readonly clock: Clock;
  readonly container: ContainerRuntime;
  readonly ip: string;
  /** The pod has `hostNetwork`. */
  readonly usesHostNetwork: boolean;
  /** Reports a program that the hook needed but that is not simulated. */
  readonly onSkipped: OnSkipped;
  recordEvent(event: PodEvent): void;
}

const isLoopback = (host: string): boolean => host === "localhost" || host === "::1" || host.startsWith("127.");

/**
 * Runs an HTTP hook, for which any response counts as success. The request comes from the node, so it can reach pod and
 * Service IPs but does not use cluster DNS.
 */
async function runHttpHook(
  { containers, container, ip, usesHostNetwork, recordEvent, onSkipped, kubernetesVersion }: HookContext,
  { httpGet }: LifecycleHandler,
): Promise<boolean> {
  const { host: explicitHost, path = "/", scheme, httpHeaders: headers = [] } = httpGet ?? {};
  // The node's loopback address reaches the pod only if the pod shares the node's network.
  if (explicitHost && isLoopback(explicitHost) && !usesHostNetwork) return false;
  const host = !explicitHost || isLoopback(explicitHost) ? ip : explicitHost;
  const port = resolveProbePort(container.spec, { httpGet: httpGet && { ...httpGet, host: undefined } });
  // Fail if the hook names a port that the container does not declare. Source: resolvePort.
  if (port === undefined) return false;

  const isSecure = scheme === "HTTPS";
  const target = { isSecure, address: host, port, path, headers, agent: `kube-lifecycle/${kubernetesVersion}` };
  // Any address other than the pod's own is dialled from the node.
  const network = host === ip ? containers : { connect: (to: string) => containers.dial(to, port, gatewayOf(ip)) };
  const send = (request: ProbeRequest): Promise<unknown> => sendHttpGet(network, request, new AbortController().signal);

  try {
    await send(target).catch(async (error) => {
      // If the server answers an HTTPS request in plain HTTP, retry without TLS, and without the Authorization header.
      if (!(error instanceof NotTlsError && error.isHttp)) throw error;
      await send({
        ...target,
        isSecure: false,
        headers: headers.filter(({ name }) => name.toLowerCase() !== "authorization"),
      });
      recordEvent(httpFallbackEvent(`${host}:${port}`));
    });
    return true;
  } catch {
    // If mockube does not fully simulate the pod's server, the real one might have answered. The hook then counts as
    // successful. Passing undefined to `onSkipped` reports that the whole hook was skipped.
    const isResultUnknown =
      host === ip && (!containers.isListening(host) || container.program?.hasSkippedProgram === true);
    if (isResultUnknown) onSkipped(undefined);
    return isResultUnknown;
  }
}

/** Runs a lifecycle hook and resolves to whether it succeeded. */
export async function runHook(context: HookContext, handler: LifecycleHandler): Promise<boolean> {
  const { clock, container, onSkipped } = context;
  if (handler.sleep) {
    const ms = handler.sleep.seconds * 1000;
    await new Promise<void>((resolve) => clock.setTimeout(resolve, ms));
    return true;
  }
  if (handler.httpGet) return runHttpHook(context, handler);
  const command = handler.exec?.command ?? [];
  try {
    const runningContainer = container.program?.ensureStarted();
    // Without a simulated program or a command, nothing can fail.
    if (!runningContainer || !handler.exec) return true;
    const outcome = await execInContainer(runningContainer, command, clock, onSkipped);
    return !outcome || outcome.exitCode === 0;
  } catch {
    return false;
  }
}
