import { pod } from "../../../../api/kinds/core/pod/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { dropDisabledFields } from "../../../../api/kinds/releases/rules.js";
import type { FieldError } from "../../../../api/machinery/field.js";
import type { Fixture } from "../../../support/fixture.js";

export const NOW = Date.parse("2026-03-01T12:00:00Z");

/** A decoded Pod as the pipeline hands it to the kind. `container` goes into the only container. */
export function rawPod(spec: object = {}, container: object = {}, metadata: object = {}): Fixture {
  return structuredClone({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web-0", namespace: "shop", ...metadata },
    spec: { containers: [{ name: "app", image: "registry.local/app:1", ...container }], ...spec },
  }) as Fixture;
}

/** A pod as it is stored: defaulted, prepared and valid. */
export function storedPod(spec: object = {}, container: object = {}, metadata: object = {}): Fixture {
  const object = rawPod(spec, container, {
    uid: "u-1",
    resourceVersion: "7",
    creationTimestamp: "2026-03-01T11:00:00Z",
    ...metadata,
  });
  pod.defaults?.(object, DEFAULT_RELEASE);
  object.metadata.generation = 1;
  dropDisabledFields(DEFAULT_RELEASE, pod, object);
  pod.prepareForCreate?.(object, { release: DEFAULT_RELEASE, now: NOW, user: "tester" });
  return object;
}

/** Findings on creating a pod, as "field: message". */
export function createErrors(spec: object = {}, container: object = {}, metadata: object = {}): string[] {
  const object = rawPod(spec, container, metadata);
  pod.defaults?.(object, DEFAULT_RELEASE);
  dropDisabledFields(DEFAULT_RELEASE, pod, object);
  pod.prepareForCreate?.(object, { release: DEFAULT_RELEASE, now: NOW, user: "tester" });
  return texts(pod.validate?.(object, DEFAULT_RELEASE) ?? []);
}

/** Findings on an update that `change` makes to a stored pod. */
export function updateErrors(old: Fixture, change: (object: Fixture) => void): string[] {
  const object = structuredClone(old);
  change(object);
  pod.defaults?.(object, DEFAULT_RELEASE);
  dropDisabledFields(DEFAULT_RELEASE, pod, object, old);
  pod.prepareForUpdate?.(object, old, { release: DEFAULT_RELEASE, now: NOW, user: "tester" });
  return texts(pod.validateUpdate?.(object, old, DEFAULT_RELEASE) ?? []);
}

export const texts = (errors: readonly FieldError[]): string[] => errors.map((e) => `${e.field}: ${e.message}`);
