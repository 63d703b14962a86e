import { CONFIG_MAPS } from "../../../api/kinds/resources.js";
import type { ConfigMap } from "../../../api/kinds/schema/api/core.v1.js";
import { LEGACY_TOKEN_CONFIG_MAP } from "../../../server/bootstrap/legacy-tokens.js";
import type { MaintainedObject } from "./maintained-object.js";

const IDENTITY = { namespace: "kube-system", name: LEGACY_TOKEN_CONFIG_MAP };
/** Upstream creates the ConfigMap at most once in this time. */
const CREATION_INTERVAL_MS = 30 * 60_000;

const formatDate = (time: number): string => new Date(time).toISOString().slice(0, "2006-01-02".length);

function isDate(text = ""): boolean {
  const time = Date.parse(text);
  return !Number.isNaN(time) && formatDate(time) === text;
}

/**
 * The ConfigMap with the day since which the server records the use of legacy tokens. The server itself creates it
 * at each start. Source:
 * pkg/controlplane/controller/legacytokentracking.
 */
export const LEGACY_TOKEN_TRACKING: MaintainedObject<ConfigMap> = {
  resource: CONFIG_MAPS,
  ...IDENTITY,
  // Upstream has no rounds here, but reacts to the change.
  intervalMs: 1000,
  build: (now) => ({ metadata: { ...IDENTITY }, data: { since: formatDate(now) } }),
  correct: (current, now) =>
    isDate(current.data?.since) ? undefined : { ...current, data: { ...current.data, since: formatDate(now) } },
  recreationDelayMs: ({ metadata }, now) => Date.parse(metadata.creationTimestamp ?? "") + CREATION_INTERVAL_MS - now,
};
