import { describeError } from "../../host/user-error.js";
import { type ApiObject, EVENTS, type Event } from "../api.js";
import type { Client, ResourceClient } from "../client.js";
import type { ActivityTracker, Clock, EventRecorder, Logger } from "../component/types.js";
import { isNamespaceTerminating, isNotFound } from "../errors.js";
import { formatTimestamp } from "../helpers/time.js";
import { type EventCorrelateResult, EventCorrelator } from "./correlator.js";
import type { Digest } from "./digest-lru-cache.js";
import { createEvent, type EventNameGenerator } from "./names.js";

export interface EventWriterDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly activity: ActivityTracker;
  readonly eventNames: EventNameGenerator;
}

interface RecorderDeps extends EventWriterDeps {
  readonly client: Client;
  /** Events are held back until this resolves, because a starting server has more urgent work. */
  readonly whenReady?: Promise<void> | undefined;
}

/** Returns the user that writes a component's Events, and its field manager. */
function recorderIdentity(component: string, host: string | undefined): [user: string, manager: string] {
  if (component === "kubelet") return [`system:node:${host ?? ""}`, "kubelet"];
  if (component === "default-scheduler") return ["system:kube-scheduler", "kube-scheduler"];
  // Upstream's disruption controller reports its Events as "controllermanager".
  const account = component === "controllermanager" ? "disruption-controller" : component;
  return [`system:serviceaccount:kube-system:${account}`, "kube-controller-manager"];
}

/**
 * Returns a factory of Event recorders, one per component and host. Writes run in the background, and are serialized
 * per Event. Source: client-go tools/record.
 */
export function createRecorders(deps: RecorderDeps): (component: string, host?: string) => EventRecorder {
  const recorders = new Map<string, EventRecorder>();
  return (component, host) => {
    const id = `${component}\u0000${host ?? ""}`;
    return recorders.getOrInsertComputed(id, () => createRecorder(deps, component, host));
  };
}

/** Writes one component's Events in the background. Writes of the same Event run in order. */
class CorrelatedEventWriter {
  /** The latest unfinished write of each Event. */
  private readonly inFlight = new Map<Digest, Promise<void>>();

  constructor(
    private readonly deps: RecorderDeps,
    private readonly component: string,
    private readonly events: ResourceClient<Event>,
    private readonly correlator: EventCorrelator,
  ) {}

  enqueue(result: EventCorrelateResult): void {
    const { deps, inFlight } = this;
    deps.activity.begin();
    const previousWrite = inFlight.get(result.key);
    const written = previousWrite ? previousWrite.then(() => this.write(result)) : this.write(result);
    const pendingWrite = written.then(() => {
      if (inFlight.get(result.key) === pendingWrite) inFlight.delete(result.key);
      deps.activity.end();
    });
    inFlight.set(result.key, pendingWrite);
  }

  /** Patches or creates the Event. Errors are logged, not thrown. */
  private async write({ key, event, patch }: EventCorrelateResult): Promise<void> {
    const { deps, component, events, correlator } = this;
    const { namespace = "" } = event.metadata;
    // Earlier writes of this Event have finished, so its final name is known.
    const name = correlator.nameOf(key) ?? event.metadata.name ?? "";
    try {
      if (patch) {
        try {
          await events.patch(namespace, name, "application/strategic-merge-patch+json", patch);
          return;
        } catch (error) {
          // If the Event has expired in the meantime, create a new one.
          if (!isNotFound(error)) throw error;
        }
      }
      const finalName = await createEvent(events, event, name, () =>
        deps.eventNames(event.involvedObject.name ?? "", deps.clock.now()),
      );
      if (finalName !== name) correlator.rename(key, finalName);
    } catch (error) {
      if (!isNamespaceTerminating(error))
        deps.log.debug({ component, event: name, error: describeError(error) }, "the server rejected an event");
    }
  }
}

function createRecorder(deps: RecorderDeps, component: string, host: string | undefined): EventRecorder {
  const events = deps.client.as(...recorderIdentity(component, host)).resource<Event>(EVENTS);
  const correlator = new EventCorrelator();
  const writer = new CorrelatedEventWriter(deps, component, events, correlator);
  let isReady = deps.whenReady === undefined;
  void deps.whenReady?.then(() => {
    isReady = true;
  });

  return {
    event(involvedObject, type, reason, message, fieldPath) {
      const now = deps.clock.now();
      const name = deps.eventNames(involvedObject.metadata.name ?? "", now);
      const event = makeEvent(involvedObject, { type, reason, message, fieldPath }, { component, host }, name, now);
      const result = correlator.correlate(event, now, (objectName) => deps.eventNames(objectName, now));
      if (!result) return;
      if (isReady) writer.enqueue(result);
      else void deps.whenReady?.then(() => writer.enqueue(result));
    },
  };
}

interface EventText {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly fieldPath: string | undefined;
}

function makeEvent(
  involvedObject: ApiObject,
  { type, reason, message, fieldPath }: EventText,
  { component, host }: { readonly component: string; readonly host: string | undefined },
  name: string,
  now: number,
): Event {
  const { metadata } = involvedObject;
  return {
    apiVersion: "v1",
    kind: "Event",
    // Events about cluster-scoped objects are in the default namespace.
    metadata: { name, namespace: metadata.namespace || "default" },
    involvedObject: {
      kind: involvedObject.kind,
      namespace: metadata.namespace,
      name: metadata.name,
      uid: metadata.uid,
      apiVersion: involvedObject.apiVersion,
      resourceVersion: metadata.resourceVersion,
      ...(fieldPath ? { fieldPath } : {}),
    },
    reason,
    message,
    source: { component, ...(host ? { host } : {}) },
    firstTimestamp: formatTimestamp(now),
    lastTimestamp: formatTimestamp(now),
    count: 1,
    type,
    reportingComponent: component,
    reportingInstance: host ?? "",
  };
}
