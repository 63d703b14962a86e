/** Assembles the cluster's kubectl-like methods, such as `apply`, `get` and `wait`. */

import { explain } from "../../diagnosis/why/index.js";
import type { HostAccess } from "../host-access/index.js";
import { abortedByStop, guardMethods } from "../lifecycle/stopped.js";
import type { ControlPlane } from "../plane/types.js";
import { isSkipping } from "../time/skipping/clock.js";
import { defaultWaitTimeoutMs } from "../time/wait-timeout.js";
import { waitForIdle } from "../waiting/idle.js";
import { delayingClient } from "../waiting/pod-requests.js";
import { type Check, createCheckCall } from "./check.js";
import { createExecCall, type Exec } from "./containers/exec.js";
import { createFetchCall, type FetchCall } from "./containers/fetch.js";
import { createLogsCall, type LogsCall } from "./containers/logs.js";
import { createPortForwardCall, type PortForwardCall } from "./containers/port-forward.js";
import { type CallContext, type CallerSettings, readerOf } from "./context/call-context.js";
import { createDiagnoseCall, type Diagnose, type DiagnoseOptions } from "./failure-report/index.js";
import { type Apply, createApplyCall } from "./objects/apply.js";
import { createDeleteCall, type DeleteCall } from "./objects/delete.js";
import { createEventsCall, type Events } from "./objects/events.js";
import { createPatchCall, createScaleCall, type PatchCall, type ScaleCall } from "./objects/patch.js";
import { createGetCall, createListCall, type Get, type ListCall } from "./objects/read.js";
import { createWaitCall, type Wait } from "./wait/wait.js";

/**
 * The kubectl-like methods of a cluster. Name objects as in kubectl (`statefulset/db`, `sts/db`, `Pod/web-0`), or pass
 * an object that you applied or read. The namespace is `default` unless you pass `{ namespace }`.
 */
export interface ClusterMethods {
  // Document the methods here, and not on the overloads of their types. If an overload had a comment, editors would
  // show that comment instead.
  /**
   * Creates or updates objects, and resolves to them in the order given. Pass YAML or JSON text, the path or file URL
   * of a file or folder, an object, or an array of these.
   *
   * It uses server-side apply, and takes over fields owned by other managers. CustomResourceDefinitions and namespaces
   * are applied first. An unknown field is an error before anything is applied, unless it is in a custom resource whose
   * definition the same call creates. After other errors, the objects that were already applied remain. `namespace`
   * applies to objects that specify none.
   *
   * @example
   * await cluster.apply("examples/statefulset/web.yaml");
   * await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "theme" }, data: { color: "red" } });
   */
  readonly apply: Apply;
  /**
   * Waits until an object exists and reaches a named state or satisfies a predicate, and resolves to the object.
   * `"deleted"` waits until the object is gone or has been replaced by one with the same name.
   *
   * With a kind and `labels`, it waits for all matching objects, and resolves to an array sorted by name. Set `count`
   * if they are still being created, because by default one is enough.
   *
   * After `timeoutMs`, it rejects with a `WaitError` that explains what the object is waiting for. With a manual clock,
   * it advances time from timer to timer, by at most an hour.
   *
   * @example
   * await cluster.wait("statefulset/web", "ready");
   * await cluster.wait("pod/web-0", "condition=PodScheduled", { timeoutMs: 10_000 });
   * // A custom condition:
   * await cluster.wait("statefulset/web", (web) => web.status?.readyReplicas === 3);
   * // Several objects:
   * await cluster.wait("pods", "ready", { labels: { app: "nginx" }, count: 3 });
   */
  readonly wait: Wait;
  /**
   * Patches an object, and resolves to the result. An unknown field is an error.
   *
   * @example
   * const pod = await cluster.patch("pod/web-0", { metadata: { labels: { canary: "true" } } });
   * await cluster.patch(pod, [{ op: "remove", path: "/metadata/labels/canary" }]);
   */
  readonly patch: PatchCall;
  /**
   * Sets the number of replicas through the `scale` subresource, and resolves to the object. It does not wait for pods.
   *
   * @example
   * await cluster.scale("statefulset/web", 4);
   * await cluster.wait("statefulset/web", "ready");
   */
  readonly scale: ScaleCall;
  /**
   * Deletes an object, or with `labels` all matching objects of a kind. Like kubectl, it then waits until they are
   * gone, and rejects with a `WaitError` if that takes longer than `timeoutMs`.
   *
   * @example
   * await cluster.delete("pod/web-0");
   * await cluster.delete("pods", { labels: { app: "nginx" }, wait: false });
   */
  readonly delete: DeleteCall;
  /**
   * Returns a copy of an object, which you may modify. Rejects with an `ApiError` with code 404 if it does not exist.
   * Built-in kinds are typed by their name; for a custom kind, pass a type argument.
   *
   * @example
   * const web = await cluster.get("statefulset/web");
   * expect(web.spec.replicas).toBe(3);
   */
  readonly get: Get;
  /**
   * Returns copies of the objects of a kind, sorted by name. It also accepts a category, such as `all`.
   *
   * @example
   * const pods = await cluster.list("pods", { labels: { app: "nginx" } });
   * expect(pods.map((pod) => pod.metadata.name)).toEqual(["web-0", "web-1", "web-2"]);
   */
  readonly list: ListCall;
  /**
   * Returns a container's log. With `follow: true`, it returns an async iterator that yields lines as they are written.
   *
   * @example
   * const log = await cluster.logs("pod/web-0", { tail: 10 });
   */
  readonly logs: LogsCall;
  /**
   * Runs a command in a container, and resolves to its output and exit code. For pipes and other shell syntax, run a
   * shell: `["sh", "-c", "ls | wc -l"]`.
   *
   * @example
   * const { stdout } = await cluster.exec("pod/web-0", ["hostname"]);
   * expect(stdout).toBe("web-0\n");
   */
  readonly exec: Exec;
  /**
   * Sends an HTTP request into the cluster, like the global `fetch`. The host is resolved by the cluster's DNS, and a
   * Service routes the request to one of its pods. With `gatewayApi`, the hostnames of listeners and routes resolve too.
   * It cannot reach hosts outside the cluster.
   *
   * @example
   * const response = await cluster.fetch("http://web-0.nginx");
   * expect(response.headers.get("server")).toContain("nginx");
   */
  readonly fetch: FetchCall;
  /**
   * Forwards a free port of 127.0.0.1 to a pod, or to one pod of a Service or workload, and resolves to that port. Pass
   * the target's port by number or name. The local port stays open until the cluster stops, even if the pod is
   * replaced. For `gateway/NAME`, pass the port or name of a listener.
   *
   * @example
   * const port = await cluster.portForward("pod/web-0", 80);
   * const response = await fetch(`http://127.0.0.1:${port}`);
   */
  readonly portForward: PortForwardCall;
  /**
   * Returns the Events of an object, even a deleted one, oldest first. Without an object, it returns all Events in the
   * namespace.
   *
   * @example
   * const events = await cluster.events("pod/web-0");
   * expect(events.map((event) => event.reason)).toContain("Scheduled");
   */
  readonly events: Events;
  /**
   * Returns a report for a failed test: unfinished waits, objects that are not ready, refused requests, fields that
   * were not stored, and objects that the garbage collector deleted. It is empty if there are none. The test runner
   * helpers add it to the error of a failed test.
   *
   * @example
   * console.log(await cluster.diagnose());
   */
  readonly diagnose: Diagnose;
  /**
   * Waits for rollouts and Jobs, and then reports what is wrong and what was not really run, like `mockube check`. It
   * resolves also if there are errors: `passed` is false then, and `text` is the printed report.
   *
   * @example
   * const { passed, text } = await cluster.check();
   * expect(passed, text).toBe(true);
   */
  readonly check: Check;
}

const LIBRARY: CallerSettings = { caller: "javascript", defaultTimeoutMs: () => defaultWaitTimeoutMs(process.env) };

export function createClusterMethods(plane: ControlPlane, hostAccess: HostAccess, settings = LIBRARY): ClusterMethods {
  const { libraryClient, informers, server } = plane.api;
  const { clock } = plane.time;
  const { pods } = plane.components;
  const checkContext = { ...plane.evidence.checkContext, ...readerOf(settings, plane.evidence.checkContext) };
  const callContext: CallContext = {
    ...settings,
    kinds: server.services.kinds,
    client: delayingClient(plane, libraryClient),
    informers,
    clock,
    // A skipping clock advances by itself, so calls such as `wait` do not need to advance it.
    manualTime: isSkipping(clock) ? undefined : plane.time.controls,
    explain: (target, options) => plane.time.startupGate.wait().then(() => explain(checkContext, target, options)),
    checkContext,
    streamingRuntime: pods?.streamingRuntime,
    runsLocalProcess: (uid) => pods?.hasExternalProgram(uid) ?? false,
    heldPods: pods?.heldPods,
    hasMappedProcesses: () => pods?.hasProcesses() ?? false,
    hasUncountedWork: () => pods?.workRegistry.hasEndlessWork === true || plane.config.options.programs !== undefined,
    pendingWaits: plane.evidence.pendingWaits,
    failedConnections: plane.evidence.failedConnections,
    recordedRequests: () => (plane.api.requestRecorder.isRecording ? plane.api.requestRecorder() : []),
    lifecycle: plane.lifecycle,
    activity: plane.time.activity,
    outsideClients: plane.time.outsideClients,
    callOrder: plane.time.callOrder,
    wake: pods?.launchers.wake,
    startupGate: plane.time.startupGate,
    settle: (withinMs) => waitForIdle(plane, withinMs),
  };
  return {
    // Both wrappers fail calls to a stopped cluster. `abortedByStop` also rejects as soon as shutdown begins.
    ...guardMethods(callContext, {
      apply: createApplyCall(callContext),
      wait: createWaitCall(callContext),
      get: createGetCall(callContext),
      list: createListCall(callContext),
      patch: createPatchCall(callContext),
      scale: createScaleCall(callContext),
      delete: createDeleteCall(callContext),
      events: createEventsCall(callContext),
      diagnose: (options?: DiagnoseOptions) =>
        plane.time.startupGate.wait().then(() => createDiagnoseCall(callContext, plane)(options)),
      check: createCheckCall(plane, callContext),
    }),
    ...abortedByStop(callContext, {
      exec: createExecCall(callContext),
      fetch: createFetchCall(hostAccess.dial, plane.config.credentials.certificates.ca.cert),
      portForward: createPortForwardCall(callContext, hostAccess),
    }),
    logs: createLogsCall(callContext),
  };
}
