/** Opens the API of a control plane to clients. */

import type { AddressInfo } from "node:net";
import { API_ADDRESS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import { systemClock } from "../../client/clock/clock.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { holdIpv6Loopback } from "../../host/ports/ipv6-loopback.js";
import type { HttpOptions } from "../../server/apiserver.js";
import { PRIVILEGED_GROUP } from "../../server/auth/authorizer.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { warnFirstClient } from "../../server/http/warnings.js";
import { isInProcessSocket } from "../../server/transport/connection.js";
import type { ClientCaBundle } from "../../server/transport/tls.js";
import { urlHost } from "../identity/certificate-names.js";
import { issueClientCertificate } from "../identity/users.js";
import { createRemoteKubeletRuntime } from "../network/remote-kubelets/index.js";
import { BACKLOG } from "../network/tcp-listener.js";
import { apiServerFlags, FRONT_PROXY_FLAGS } from "../options/apiserver-flags.js";
import { maxManifestBytes } from "../options/defaults.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ControlPlane, PlaneWith } from "../plane/types.js";
import { delayHttpRequest } from "../waiting/pod-requests.js";
import { routeForkRequests } from "./fork-paths.js";
import { avoidLastPort } from "./last-port.js";
import { observeClients } from "./observe-clients.js";

/** Builds the HTTP server's options. `isReady` provides the state for /readyz. */
export function httpServerOptions(
  plane: PlaneWith<"config" | "storage" | "api" | "time" | "components" | "listeners" | "lifecycle">,
  port: () => number,
  isReady: () => boolean,
): HttpOptions {
  const { config } = plane;
  const { tokens } = plane.api;
  const { pods } = plane.components;
  const { options, host, log, serviceRanges } = config;
  const listenAddress = (): string => `${host.includes(":") ? `[${host}]` : host}:${port()}`;
  return {
    audit: plane.api.externalAudit,
    faults: plane.api.faults.requests,
    delayRequest(request) {
      // The client may be waiting for something that a hibernating program would do.
      plane.components.pods?.launchers.wake();
      return delayHttpRequest(plane, request);
    },
    streamingRuntime: pods
      ? {
          ...pods.apiServerRuntime,
          onPortForwardSession: (pod) => plane.listeners.servicePorts?.lendToPortForward(pod),
        }
      : remoteKubeletRuntime(plane),
    clock: systemClock,
    // The address to advertise to a client. `urlHost` replaces 0.0.0.0 and ::, to which a client cannot connect.
    address: (socket) => `${isInProcessSocket(socket) ? API_ADDRESS : urlHost(host)}:${port()}`,
    isReady: () => isReady() && !plane.lifecycle.haltError,
    flags: () => ({
      ...apiServerFlags(listenAddress(), options.authorization, serviceRanges, tokens.issuers, options.clientCaFile),
      ...(config.hasOwnCa ? FRONT_PROXY_FLAGS : {}),
      ...options.flags,
      "anonymous-auth": String(options.anonymousAuth),
    }),
    extraMetrics: () =>
      plane.components.controllerContext.queueMetrics.text() + (plane.listeners.dns?.metrics.text() ?? ""),
    control: plane.listeners.controlRoutes(),
    hasLeanOpenApi: launcherSettings(options).isUnattended,
    maxManifestBytes: maxManifestBytes(options),
    isStopping: () => plane.lifecycle.isStopping,
    onInternalError: (error, request) =>
      log.error({ error: (error as Error).stack ?? String(error), url: request.url }, "internal error"),
  };
}

/**
 * Creates the client for external kubelets. Returns undefined if outbound connections are disabled, or the cluster has
 * no CA to issue a kubelet client certificate.
 */
function remoteKubeletRuntime({
  config,
  api: { informers },
}: PlaneWith<"config" | "api">): HttpOptions["streamingRuntime"] {
  if (config.options.outside === false || !config.hasOwnCa) return undefined;
  let identity: KeyAndCert | undefined;
  // Source: cmd/kubeadm/app/phases/certs/certlist.go KubeadmCertKubeletClient.
  const issueIdentity = (): KeyAndCert =>
    issueClientCertificate(
      config.credentials.certificates.ca,
      { name: "kube-apiserver-kubelet-client", groups: [PRIVILEGED_GROUP] },
      Date.now(),
    );
  return createRemoteKubeletRuntime(
    () => informers,
    () => (identity ??= issueIdentity()),
  );
}

const NO_CLIENT_CAS: ClientCaBundle = { certificates: [], pem: "" };

/** Listens on this port (0: any free port). Rejects with the system error if it cannot listen. */
export async function listen(
  plane: ControlPlane,
  requestedPort: number,
  isReady: () => boolean,
  shutdown: ShutdownStack,
): Promise<number> {
  await assertNoListener(plane.config.host, requestedPort);
  let port = requestedPort;
  const { tls } = plane.config;
  // Advertise no client CAs until the cluster is ready. Setting them makes Node parse all of its own CAs, which would
  // take a tenth of the startup time.
  const clientCas = (): ClientCaBundle => (isReady() ? tls.clientCas() : NO_CLIENT_CAS);
  const httpServer = plane.api.server.createHttpServer({
    ...httpServerOptions(plane, () => port, isReady),
    tls: { ...tls, clientCas },
  });
  observeClients(plane.time, httpServer.server, isReady);
  routeForkRequests(httpServer.server, plane.copies);
  warnFirstClient(httpServer.server, launcherSettings(plane.config.options).warnings ?? []);

  const open = (): Promise<unknown> => httpServer.listen({ host: plane.config.host, port, backlog: BACKLOG });
  await (port === 0 && plane.config.options.seed !== undefined ? avoidLastPort(plane, open) : open());
  shutdown.add(() => httpServer.close());
  shutdown.add(() => httpServer.closeStreams());

  port = (httpServer.server.address() as AddressInfo).port;
  plane.listeners.apiServer = {
    port,
    accept: (connection) => plane.config.tlsTerminator().acceptInProcess(connection, httpServer.server),
  };
  const ipv6 = await holdIpv6Loopback(httpServer.server, plane.config.host, requestedPort);
  shutdown.add(() => ipv6?.close());
  return port;
}
