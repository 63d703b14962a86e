/** Line icons for kinds, on a 16 by 16 grid. */
import type { ServiceSummary } from "../history/summary.js";
import { isHeadless } from "../model/services.js";

const CIRCLE = "M8 2.2a5.8 5.8 0 1 0 0 11.6a5.8 5.8 0 0 0 0-11.6";

const PATHS: Readonly<Record<string, string>> = {
  Gateway: "M2.5 13.5V8a5.5 5.5 0 0 1 11 0v5.5h-3V8a2.5 2.5 0 0 0-5 0v5.5z",
  HTTPRoute: "M7 14V8M7 3.5V2M2.5 3.5h9L14 5.75L11.5 8h-9z",
  Ingress: "M9 2.5h3.5v11H9M2 8h7M6 5l3 3l-3 3",
  Service: "M2.5 8h3.2M5.7 8c3 0 2-4.5 5-4.5h2.8M5.7 8h7.8M5.7 8c3 0 2 4.5 5 4.5h2.8",
  // The arrows are separate, because clients of a headless Service connect to each pod directly.
  HeadlessService: "M2.5 3.5h10M11 2l1.8 1.5L11 5M2.5 8h10M11 6.5L12.8 8L11 9.5M2.5 12.5h10M11 11l1.8 1.5L11 14",
  Pod: "M8 1.8l5.4 3.1v6.2L8 14.2l-5.4-3.1V4.9zM2.6 4.9L8 8l5.4-3.1M8 8v6.2",
  PersistentVolumeClaim: "M2.5 3.8h11v2.7a1.5 1.5 0 0 0 0 3v2.7h-11V9.5a1.5 1.5 0 0 0 0-3zM6.5 6.5v3",
  PersistentVolume: "M3 4c0-2.4 10-2.4 10 0s-10 2.4-10 0v8c0 2.4 10 2.4 10 0V4M3 8c0 2.4 10 2.4 10 0",
  Node: "M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h1.5M5 11.25h1.5",
  StatefulSet: "M5.5 2.5h8v3h-8zM5.5 6.5h8v3h-8zM5.5 10.5h8v3h-8zM2.5 2.5v11M1.2 12.2l1.3 1.3l1.3-1.3",
  Deployment: "M13.5 8a5.5 5.5 0 1 1-1.8-4.1M13.5 2v3h-3",
  ReplicaSet: "M2.5 5.5h8v8h-8zM5.5 5.5v-3h8v8h-3",
  ReplicationController: "M2.5 5.5h8v8h-8zM5.5 5.5v-3h8v8h-3",
  DaemonSet: "M2.5 2.5h4.5v4.5h-4.5zM9 2.5h4.5v4.5h-4.5zM2.5 9h4.5v4.5h-4.5zM9 9h4.5v4.5h-4.5z",
  Job: `${CIRCLE}M5.4 8.2l1.9 1.9l3.4-3.8`,
  CronJob: `${CIRCLE}M8 4.8V8l2.2 1.6`,
  ConfigMap: "M3.5 2h9v12h-9zM6 5.5h4M6 8h4M6 10.5h2.5",
  Secret: "M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2M8 9.5V11",
  Copy: "M5.5 5.5h8v8h-8zM2.5 10.5v-8h8",
  Copied: "M3 8.5l3.2 3.2L13 4.5",
  NetworkPolicy: "M8 1.8l5 1.9v3.8c0 3-2 5.3-5 6.7c-3-1.4-5-3.7-5-6.7V3.7z",
};

export const serviceIcon = (service: ServiceSummary): string => (isHeadless(service) ? "HeadlessService" : "Service");

/** Renders a kind's icon, if it has one. */
export const Icon = ({ of }: { readonly of: string }) =>
  Object.hasOwn(PATHS, of) ? (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[of]} />
    </svg>
  ) : null;
