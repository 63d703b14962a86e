import type { Store, Watcher } from "../../storage/index.js";

/** Matches the keys of Leases and Events, whose changes trigger no component. */
const IGNORED_KEYS = /^\/registry\/(leases|events)\//;

/** Calls `onChange` after each commit that a component may react to, until it is stopped. */
export const watchRelevantChanges = (store: Pick<Store, "watch" | "revision">, onChange: () => void): Watcher =>
  store.watch({
    prefix: "/registry/",
    afterRevision: store.revision,
    onEvents(events) {
      if (!events.every(({ key }) => IGNORED_KEYS.test(key))) onChange();
    },
  });
