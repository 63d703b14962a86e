/** Refuses a request when it reaches a step that depends on a setting which is not simulated. */
import { refuseRequest } from "../web/refusal.js";
import type { NginxBlock, NginxDirective } from "./config.js";
import { type RequestStep, stepOf } from "./effects.js";
import { ignoredParts } from "./ignored.js";
import type { NginxScope } from "./locations.js";

type GoverningSettings = readonly { readonly name: string; readonly setting: string; readonly step: RequestStep }[];

const settingsOf = (directive: NginxDirective): GoverningSettings =>
  ignoredParts(directive).flatMap((setting) => {
    const step = stepOf(setting);
    return step ? { name: directive.name, setting, step } : [];
  });

const cache = new WeakMap<NginxBlock, GoverningSettings>();

/** A directive replaces the inherited one of its name, so `auth_request off` frees a location. */
function findGoverning({ directives, parent }: Pick<NginxScope, "directives" | "parent">): GoverningSettings {
  let settings = cache.get(directives);
  if (!settings) {
    const inherited = parent ? findGoverning(parent) : [];
    const kept = inherited.filter(({ name }) => !directives.some((directive) => directive.name === name));
    settings = [...directives.flatMap(settingsOf), ...kept];
    cache.set(directives, settings);
  }
  return settings;
}

/** Throws UnsimulatedSetting. */
export function checkStep(scope: Pick<NginxScope, "directives" | "parent">, step: RequestStep): void {
  const found = findGoverning(scope).find((setting) => setting.step === step);
  if (found) refuseRequest(found.setting);
}
