/** What ingress-nginx refuses, and what mockube ignores of it. Source: CheckIngress in its controller.go, 1.15. */
import { isDefaultIngressClass } from "../../api/kinds/networking/ingressclass/index.js";
import { INGRESS_CLASSES } from "../../api/kinds/resources.js";
import type { Ingress } from "../../api/kinds/schema/api/networking.v1.js";
import { CONFIG_MAPS, INGRESSES, keyOf } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import * as nginx from "../../client/helpers/ingress-nginx.js";
import type { Informers } from "../../client/index.js";
import type { CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../findings/finding.js";

const BY_ROUTE = "diagnosis/ingress-route";
const BY_APP = "diagnosis/app-name";
/** Source: inspector/rules.go. */
const FORBIDDEN_PATH = /\/etc\/(?:passwd|shadow|group|nginx|ingress-controller)|\/var\/run\/secrets|_by_lua/;

/** Other controllers also call their class `nginx`. An Ingress without a class may be older than the default class. */
export function isNginx(informers: Informers, ingress: Ingress): boolean {
  const name = nginx.ingressClassOf(ingress);
  const ingressClass = informers.informer(INGRESS_CLASSES).get("", nginx.CLASS_NAME);
  if (ingressClass && ingressClass.spec?.controller !== nginx.CONTROLLER) return false;
  if (name !== undefined) return name === nginx.CLASS_NAME;
  return ingressClass ? isDefaultIngressClass(ingressClass) : nginx.isServedByProxy(ingress);
}

/** Whether the ConfigMap of an installed ingress-nginx has all these settings. */
function isConfigured(informers: Informers, ...settings: readonly string[]): boolean {
  const configMaps = informers.informer(CONFIG_MAPS);
  configMaps.addIndex(BY_APP, ({ metadata }) => [metadata.labels?.["app.kubernetes.io/name"] ?? ""]);
  const entries = configMaps.byIndex(BY_APP, "ingress-nginx").flatMap(({ data }) => Object.entries(data ?? {}));
  return settings.every((setting) => entries.some((entry) => entry.join("=").toLowerCase() === setting.toLowerCase()));
}

/** `route` is set if no other Ingress may have the host and path. A canary is meant to share them. */
export const pathsOf = ({ metadata: { annotations = {} }, spec }: Ingress) =>
  (spec?.rules ?? []).flatMap(({ host = "", http }, i) =>
    (http?.paths ?? []).map(({ path = "/", pathType, backend }, j) => {
      const route = backend.service && !(`${nginx.ANNOTATION_PREFIX}canary` in annotations) ? host + path : undefined;
      return { path, pathType, route, field: `spec.rules[${i}].http.paths[${j}]` };
    }),
  );

export const checkIngressNginx: CheckRule<Ingress> = ({ informers }, { ref, object }) => {
  if (!isNginx(informers, object)) return [];
  const findings: RawFinding[] = [];
  const refuse = (field: string, reason: Phrase): void => {
    const message = say`ingress-nginx refuses it by default, because ${reason}`;
    findings.push({ severity: "warning", code: "RefusedIngress", object: ref, field, message });
  };
  const ingresses = informers.informer(INGRESSES);
  ingresses.addIndex(BY_ROUTE, (ingress) => pathsOf(ingress).flatMap(({ route }) => route ?? []));
  const isOlder = (other: Ingress) => nginx.creationSortKey(other) < nginx.creationSortKey(object);
  for (const { path, pathType, route, field } of pathsOf(object)) {
    const owner = route && ingresses.byIndex(BY_ROUTE, route).find((old) => isOlder(old) && isNginx(informers, old));
    if (owner) refuse(field, say`ingress ${keyOf(owner)} has the same host and path: ${route}`);
    if (FORBIDDEN_PATH.test(path)) refuse(field, say`path ${path} looks like an attack to it`);
    const isValid = pathType === "ImplementationSpecific" || /^[\w./-]*$/.test(path);
    if (isValid || isConfigured(informers, "strict-validate-path-type=false")) continue;
    refuse(field, say`path ${path} has special characters, which need pathType ImplementationSpecific`);
  }

  const field = "metadata.annotations";
  const keys = Object.keys(object.metadata.annotations ?? {});
  const snippets = formatList(keys.filter((key) => key.endsWith("-snippet")));
  const settings = ["allow-snippet-annotations=true", "annotations-risk-level=Critical"];
  if (snippets && !isConfigured(informers, ...settings))
    refuse(field, say`${snippets} needs these settings of the controller: ${formatList(settings)}`);

  const ignored = keys
    .flatMap((key) => (key.startsWith(nginx.ANNOTATION_PREFIX) ? key.slice(nginx.ANNOTATION_PREFIX.length) : []))
    .filter((name) => !nginx.ANNOTATIONS.some((supported) => supported === name));
  const message = say`mockube ignores these annotations of ingress-nginx: ${ignored.join(", ")}`;
  if (ignored.length > 0) findings.push({ severity: "note", code: "IgnoredAnnotation", object: ref, field, message });
  return findings;
};
