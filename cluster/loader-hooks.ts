/** Connects the product with its loader (entry/), which keeps V8's code cache. Each side replaces one function. */

export type Milestone = "started" | "thread started" | "stopping";

export interface LoaderHooks {
  /** Tells the loader that the code which a cluster needs has run, so that it can save the compiled code. */
  onMilestone(milestone: Milestone): void;
  /** Runs an action of the loader without the V8 flags of gc-tuning.ts, under which V8 rejects code caches. */
  withDefaultFlags<T>(action: () => T): T;
}

export const loaderHooks: LoaderHooks = {
  onMilestone: () => {},
  withDefaultFlags: (action) => action(),
};
