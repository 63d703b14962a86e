/** Assembles the control API, which offers mockube's extra features to clients in any language. */
import type { ControlEndpoints } from "../../server/http/control.js";
import { createSnapshots } from "../copies/snapshots/index.js";
import { createHostAccess } from "../host-access/index.js";
import { type ClusterMethods, createClusterMethods } from "../methods/index.js";
import type { ClusterOptions } from "../options/index.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ClusterTime, ControlPlane, PlaneWith } from "../plane/types.js";
import { trackCalls } from "../time/skipping/track-calls.js";
import { loadRoutes } from "./apply.js";
import { assumptionRoutes } from "./assumptions.js";
import { readCallerSettings } from "./caller.js";
import { checkRoutes } from "./check.js";
import { clockRoutes } from "./clock.js";
import { diskRoutes } from "./disk.js";
import { dnsRoutes } from "./dns.js";
import { faultRoutes } from "./faults.js";
import { fetchRoutes } from "./fetch.js";
import { forkRoutes } from "./forks.js";
import { lifecycleRoutes } from "./lifecycle.js";
import { noticeRoutes } from "./notices.js";
import { objectRoutes } from "./objects.js";
import { webUiRoutes } from "./page.js";
import { problemRoutes } from "./problems.js";
import { renumberRoutes } from "./renumber.js";
import { recordedRequestRoutes, requestRoutes } from "./requests.js";
import { runRoutes } from "./run.js";
import { settleRoutes } from "./settle.js";
import { snapshotRoutes } from "./snapshots.js";
import { userRoutes } from "./users.js";
import { waitRoutes } from "./wait.js";
import { whyRoutes } from "./why.js";

function callRoutes(
  { config, time: { clock } }: PlaneWith<"config" | "time">,
  calls: ClusterMethods,
): ControlEndpoints {
  const tracked = trackCalls(clock, calls);
  return {
    ...loadRoutes(tracked.apply),
    ...waitRoutes(tracked.wait),
    ...objectRoutes(tracked, /* mayOpenPorts */ config.options.outside !== false),
    ...fetchRoutes(tracked.fetch),
    ...checkRoutes(calls.check),
  };
}

/** For routes that change the cluster without going through the library's methods. */
const inCallOrder = ({ callOrder }: ClusterTime, routes: ControlEndpoints): ControlEndpoints =>
  Object.fromEntries(
    Object.entries(routes).map(([key, route]): [string, ControlEndpoints[string]] => [
      key,
      { ...route, handle: (...request) => callOrder.run(async () => route.handle(...request)) },
    ]),
  );

export function createControlRoutes(plane: ControlPlane): ControlEndpoints {
  const { config } = plane;
  const { clock } = plane.time;
  const { auditBroadcaster } = plane.api;
  const hostAccess = createHostAccess(plane);
  const calls = createClusterMethods(plane, hostAccess);
  // Forks do not inherit the web UI or the lifecycle routes.
  const { page, lifecycle }: ClusterOptions = plane.start.kind === "fork" ? {} : config.options;
  // These routes have no state, so each request gets its own, with the library's methods for its caller.
  const routesFor = (query: URLSearchParams, signal: AbortSignal): ControlEndpoints =>
    callRoutes(
      plane,
      createClusterMethods(plane, hostAccess, { ...readCallerSettings(query), signal, onlySerializes: true }),
    );
  const perCaller = Object.entries(callRoutes(plane, calls)).map(([key, route]): [string, ControlEndpoints[string]] => [
    key,
    { ...route, handle: (query, body, client) => routesFor(query, client.signal)[key].handle(query, body, client) },
  ]);
  const routes = {
    ...forkRoutes(plane),
    ...inCallOrder(plane.time, snapshotRoutes(createSnapshots(plane))),
    ...clockRoutes(plane.time),
    ...Object.fromEntries(perCaller),
    ...settleRoutes(plane),
    ...renumberRoutes(plane),
    ...whyRoutes(plane.evidence),
    ...diskRoutes(plane),
    ...problemRoutes(plane),
    ...assumptionRoutes(config.assumedSuccesses),
    ...noticeRoutes(config.programNotices),
    ...inCallOrder(plane.time, faultRoutes(plane.api.faults)),
    ...recordedRequestRoutes(plane.api.requestRecorder),
    ...requestRoutes(auditBroadcaster, () => clock.now(), plane.api.server.services.kinds),
    ...userRoutes(plane),
    ...dnsRoutes(plane),
    ...runRoutes(plane, calls.get),
    ...webUiRoutes(page),
    ...lifecycleRoutes(plane, lifecycle),
  };
  return launcherSettings(config.options).wrapControlRoutes?.(routes) ?? routes;
}
