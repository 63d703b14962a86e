/** Says where the two sides of a rejected login have the refused value from. Never prints a value. */
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { joinPhrases, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import type { LoginRefusal, LoginVariables } from "../../containers/contract/index.js";
import type { InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { findUnexpandedVariables, variablesOf } from "../evidence/injected.js";
import { nameFrom, nameOf } from "../findings/cause-id.js";
import { formatList, formatObject } from "../findings/finding.js";
import { selectedPods, selectorOf } from "../objects/services.js";
import { topWorkloadOf } from "../objects/workloads.js";

const MAX_STRAY_SPACES = 3;
const MAX_SECRET_VARIABLES = 5;
const PARTS = { password: say`password`, user: say`user`, database: say`database` };

/** Lists those of the variables that the container's spec defines, each with its Secret or ConfigMap. */
function listVariables(
  context: CheckContext,
  target: InspectedContainer,
  names: readonly string[],
  home?: string,
): Phrase | undefined {
  const { namespace } = target.pod.metadata;
  const variables = [...variablesOf(context, target)]
    .filter(([name]) => names.includes(name))
    .map(([name, { source }]) =>
      source
        ? say`${name} (${source.kind} ${nameFrom(home, { ...source, namespace })}, key ${source.key})`
        : verbatim(name),
    );
  return variables.length > 0 ? joinPhrases(variables) : undefined;
}

export function describeSecretVariables(context: CheckContext, target: InspectedContainer): Phrase[] {
  const names = [...variablesOf(context, target)].flatMap(([name, { source }]) =>
    source?.kind === "Secret" ? name : [],
  );
  const listed = listVariables(context, target, names.slice(0, MAX_SECRET_VARIABLES), target.pod.metadata.namespace);
  return listed ? [say`its variables include ${listed}`] : [];
}

/**
 * Finds the one-line values that begin or end with white space, as `echo | base64` leaves it. Without `names`, it looks at
 * the variables from Secrets.
 */
export function describeStraySpace(
  context: CheckContext,
  target: InspectedContainer,
  names?: readonly string[],
): Phrase[] {
  const facts = [...variablesOf(context, target)].flatMap(([name, { text, source }]) => {
    const isSelected = names ? names.includes(name) : source?.kind === "Secret";
    if (!isSelected || text === text.trim() || text.trim().includes("\n")) return [];
    const variable = names ? name : listVariables(context, target, [name]);
    return text.endsWith("\n")
      ? say`the value of ${variable} in ${nameOf(target.pod)} ends with a newline`
      : say`the value of ${variable} in ${nameOf(target.pod)} begins or ends with white space`;
  });
  return facts.slice(0, MAX_STRAY_SPACES);
}

/** Finds the references that a value has kept in the spec. Only those are printed, as the value may be a password. */
function describeReferences(context: CheckContext, target: InspectedContainer, names: readonly string[]): Phrase[] {
  const { pod, container } = target;
  const { command = [], args = [], env = [] } = container;
  const words = [...command, ...args];
  const places = [
    ...words.map((text, i) => {
      const option = /^--?[\w-]+(?=$|[= ])/.exec(text.startsWith("-") ? text : (words[i - 1] ?? ""))?.[0];
      return { text, place: option ?? (i < command.length ? "command" : "args") };
    }),
    ...env.map(({ name, value = "" }) => ({ text: value, place: `env[${name}]` })),
  ];
  const defined = variablesOf(context, target);
  const literal = names
    .filter((name) => defined.has(name))
    .flatMap((name) => [`\${${name}}`, `$${name}`])
    .flatMap((reference) => {
      const place = places.find(({ text }) => text.includes(reference))?.place;
      return place
        ? say`${reference} in ${place} of container ${container.name} was used literally: no shell expanded it, and Kubernetes expands only $(NAME)`
        : [];
    });
  return [...findUnexpandedVariables(context, pod, container, { isUsed: (name) => names.includes(name) }), ...literal];
}

function describeSent(
  context: CheckContext,
  client: InspectedContainer,
  kind: string,
  { sentIn, references, server: { about } }: LoginVariables,
): Phrase[] {
  if (!sentIn) return about === "password" ? [describeMissingPassword(kind)] : [];
  const variables = listVariables(context, client, sentIn);
  const source = variables ? [say`the ${PARTS[about]} that it sent is in ${variables}`] : [];
  return [
    ...source,
    ...describeStraySpace(context, client, sentIn),
    ...describeReferences(context, client, references),
  ];
}

function describeMissingPassword(kind: string): Phrase {
  if (kind === "login") return say`the client sent no password`;
  return say`the replica has no password for its source (masterauth in Redis, SOURCE_PASSWORD in MySQL)`;
}

function describeServer(
  context: CheckContext,
  server: InspectedContainer,
  refusal: LoginRefusal,
  home?: string,
): Phrase[] {
  const part = PARTS[refusal.about];
  const applied = listVariables(context, server, refusal.applied, home);
  const unapplied = listVariables(context, server, refusal.unapplied, home);
  const ignored = formatList(refusal.ignoredFiles ?? []);
  const unrun = formatList(refusal.unrunScripts ?? []);
  return [
    refusal.about === "user" && say`the server has no such user`,
    applied && say`the server's ${part} is in its variable ${applied}`,
    ...describeStraySpace(context, server, refusal.applied),
    ...describeReferences(context, server, refusal.references),
    unapplied && say`the server has the refused value in ${unapplied}, but has not applied it as this ${part}`,
    ignored &&
      say`the server's entry point ignores ${ignored}: it runs only the .sh and .sql files directly in /docker-entrypoint-initdb.d`,
    unrun &&
      say`the server did not run ${unrun} at its last start: init scripts run only when the data directory is created`,
  ].flatMap((fact) => fact || []);
}

export function describeCredentials(
  context: CheckContext,
  client: InspectedContainer,
  { kind, credentials }: { readonly kind: string; readonly credentials?: LoginVariables | undefined },
  server: InspectedContainer | undefined,
): Phrase[] {
  if (!credentials) return [];
  const facts = describeSent(context, client, kind, credentials);
  if (server) facts.push(...describeServer(context, server, credentials.server, client.pod.metadata.namespace));
  return facts;
}

/** A Service in front of several workloads sends some of the logins to each. */
export function describeSharedService(
  { informers }: CheckContext,
  service: Service | undefined,
  home?: string,
): Phrase[] {
  if (!service) return [];
  const pods = selectedPods(informers, service.metadata.namespace, selectorOf(service));
  const workloads = new Set(pods.map((pod) => formatObject(topWorkloadOf(informers, pod).ref)));
  return workloads.size > 1
    ? [
        say`service ${nameFrom(home, service.metadata)} selects the pods of several workloads: ${formatList([...workloads].sort())}`,
      ]
    : [];
}
