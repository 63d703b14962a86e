/**
 * Reads the annotations that ask another controller or tool to restart pods when a ConfigMap or Secret changes. Pure.
 * Source: the manuals of Reloader, Wave, fabric8's configmapcontroller, kapp and Spinnaker.
 */
import type { StaleVariables } from "./record.js";

const RELOADER = "reloader.stakater.com";
/** These tools give each version of the object another name, which changes the pod template. */
const VERSIONING = ["kapp.k14s.io/versioned", "strategy.spinnaker.io/versioned"];

const isPattern = (name: string): boolean => /[^a-z\d.-]/.test(name);

/** Reloader accepts regular expressions. A stranger's are not run, so each one is taken to match. */
function lists(value: string | undefined, name: string): boolean {
  const names = value?.split(",").map((each) => each.trim()) ?? [];
  return names.some((each) => each === name || isPattern(each));
}

function asksReloader({ source, workloadAnnotations: own, sourceAnnotations }: StaleVariables): boolean {
  const kind = source.kind.toLowerCase();
  if (sourceAnnotations[`${RELOADER}/ignore`] === "true") return false;
  if (lists(own[`${kind}s.exclude.${RELOADER}/reload`], source.name)) return false;
  if (own[`${RELOADER}/auto`] === "true" || own[`${kind}.${RELOADER}/auto`] === "true") return true;
  if (own[`${RELOADER}/search`] === "true" && sourceAnnotations[`${RELOADER}/match`] === "true") return true;
  return lists(own[`${kind}.${RELOADER}/reload`], source.name);
}

export function asksForRestart(stale: StaleVariables): boolean {
  const { source, workloadAnnotations: own, sourceAnnotations } = stale;
  if (own["wave.pusher.com/update-on-config-change"] === "true") return true;
  if (lists(own[`${source.kind.toLowerCase()}.fabric8.io/update-on-change`], source.name)) return true;
  if (VERSIONING.some((key) => (sourceAnnotations[key] ?? "false") !== "false")) return true;
  return asksReloader(stale);
}
