/** Explains a password that a database server found to differ from the one in its data directory. */

import { type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import type { StalePassword } from "../../containers/contract/index.js";
import type { ContainerEvidence, ProbeFailure } from "../../kubelet/pod/evidence.js";
import type { InspectedContainer } from "../containers/inspected.js";
import { currentConfig, environmentOf } from "../containers/settings.js";
import type { CheckContext } from "../context.js";
import { adviseOnAccount } from "../fixes/passwords.js";
import { claimRefOf } from "../objects/volumes.js";
import { volumeAt } from "../refusals/files.js";

/** Finds the password that fails a probe. The probe has printed the server's refusal, or has discarded its output. */
export function findRefusedPassword(
  { stalePasswords }: ContainerEvidence,
  { output }: ProbeFailure,
): StalePassword | undefined {
  const [, refusedUser] = /(?:Access denied|authentication failed) for user ['"]([^'"]*)/.exec(output) ?? [];
  return stalePasswords?.find(({ user, wasRefused }) => user === refusedUser || (wasRefused && !output.trim()));
}

/** There is no fix if the Secret has changed again since the container read it. */
export function adviseOnPassword(
  { informers, configAtStart }: CheckContext,
  target: InspectedContainer,
  password: StalePassword,
): { readonly field: string; readonly cause: Phrase; readonly facts: Phrase[]; readonly fix: Fix | undefined } {
  const { pod, container, field } = target;
  const { variable, user, folder } = password;
  const { namespace = "", uid = "", name } = pod.metadata;
  const claim = volumeAt(target, folder)?.persistentVolumeClaim?.claimName;
  const place = claim ? say`claim ${claim}` : folder;
  const cause = say`${variable} in container ${container.name} of ${name} is not the password of ${user}: the database on ${place} keeps the password from its first start`;

  const current = currentConfig(informers, namespace);
  const { source, field: variableField = "env" } = environmentOf(container, namespace, current).get(variable) ?? {};
  const secret = source?.kind === "Secret" && !variable.endsWith("_FILE") ? source : undefined;
  const valueIn = (find = current) => secret && find("Secret", secret.name)?.data?.[secret.key];
  const hasChanged = valueIn() !== valueIn(configAtStart(uid, container.name));
  const facts = [
    secret && say`the value is from Secret ${secret.name}, key ${secret.key}`,
    hasChanged && say`that Secret has changed since the container started`,
  ].flatMap((fact) => fact || []);
  const fix = hasChanged ? undefined : adviseOnAccount(password, claim ? claimRefOf(namespace, claim) : undefined);
  return { field: `${field}.${variableField}`, cause, facts, fix };
}
