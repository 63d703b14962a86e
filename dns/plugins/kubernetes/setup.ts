import { parseLabelSelector, type Selector } from "../../../api/kinds/labels.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import {
  expectArgs,
  type PropertyReaders,
  parseDurationArg,
  parseFlag,
  parseIntArg,
  parseProperties,
  requiredArgs,
  requireOnce,
  unknownProperty,
} from "../../corefile/read.js";
import { fallthroughZones, resolvePluginZones } from "../../corefile/zones.js";
import type { PluginSetup } from "../plugin.js";
import { isReverse } from "./answer.js";
import { DIRECTIVE_DEFAULTS, type KubernetesOptions } from "./options.js";
import { kubernetes } from "./serve.js";
import type { PodsMode, ZoneLabels } from "./zone.js";

const PODS_MODES: readonly string[] = ["disabled", "insecure", "verified"] satisfies PodsMode[];
const MAX_TTL = 3600;
/**
 * Properties for CoreDNS's connection to the API server. They are refused, because this server runs inside its cluster.
 */
const CONNECTION_PROPERTIES: readonly string[] = [
  "endpoint",
  "tls",
  "kubeconfig",
  "apiserver_qps",
  "apiserver_burst",
  "apiserver_max_inflight",
];
const UNSUPPORTED: readonly string[] = ["zonal", "multicluster"];

/**
 * Parses a label selector, rejecting the operators that a LabelSelector cannot express. Source: apimachinery
 * ParseToLabelSelector.
 */
function parseSelector(text: string): Selector {
  let selector: Selector;
  try {
    selector = parseLabelSelector(text);
  } catch (error) {
    throw new Error(`couldn't parse the selector string "${text}": ${(error as Error).message}`);
  }
  for (const { operator } of selector.requirements) {
    if (operator === "!=") throw new Error('"!=" is not a valid label selector operator');
    if (operator === "gt" || operator === "lt") throw new Error(`"${operator}" isn't supported in label selectors`);
  }
  return selector;
}

function parseLabelMatcher(property: CorefileDirective, description: string): (labels: ZoneLabels) => boolean {
  const text = requiredArgs(property).join(" ");
  try {
    return parseSelector(text).matches;
  } catch (error) {
    throw new CorefileError(
      property.line,
      `unable to parse ${description} value: '${text}': ${(error as Error).message}`,
    );
  }
}

function parsePodsMode(property: CorefileDirective): PodsMode {
  const [mode] = expectArgs(property, 1);
  if (!PODS_MODES.includes(mode))
    throw new CorefileError(
      property.line,
      `wrong value for pods: ${mode},  must be one of: disabled, verified, insecure`,
    );
  return mode as PodsMode;
}

function parseTtl(property: CorefileDirective): number {
  const ttl = parseIntArg(requiredArgs(property)[0], property.line);
  if (ttl < 0 || ttl > MAX_TTL) throw new CorefileError(property.line, `ttl must be in range [0, ${MAX_TTL}]: ${ttl}`);
  return ttl;
}

const PROPERTIES: PropertyReaders<KubernetesOptions> = {
  pods: (property) => ({ pods: parsePodsMode(property) }),
  endpoint_pod_names: (property) => ({ usesEndpointPodNames: parseFlag(property) }),
  namespaces: (property, { namespaces }) => ({ namespaces: new Set([...namespaces, ...requiredArgs(property)]) }),
  labels: (property) => ({ labels: parseLabelMatcher(property, "label selector") }),
  namespace_labels: (property) => ({ namespaceLabels: parseLabelMatcher(property, "namespace_label selector") }),
  fallthrough: ({ args }) => ({ fallthrough: fallthroughZones(args) }),
  ttl: (property) => ({ ttl: parseTtl(property) }),
  noendpoints: (property) => ({ noEndpoints: parseFlag(property) }),
  ignore({ args: [value], line }) {
    if (value === undefined) return {};
    if (value !== "empty_service") throw new CorefileError(line, `unable to parse ignore value: '${value}'`);
    return { ignoresEmptyServices: true };
  },
  startup_timeout(property) {
    // Validated but unused: the zone is synced before the first query.
    parseDurationArg(requiredArgs(property)[0], property.line, (text) => `failed to parse startup_timeout: ${text}, `);
    return {};
  },
};

function propertyError(property: CorefileDirective): CorefileError {
  const { name, line } = property;
  if (CONNECTION_PROPERTIES.includes(name))
    return new CorefileError(line, `property '${name}' is not supported: this server stands inside of its cluster`);
  return UNSUPPORTED.includes(name)
    ? new CorefileError(line, `property '${name}' is not supported`)
    : unknownProperty(property);
}

/**
 * Reads a `kubernetes` directive; `zones` are those of its server block. Throws CorefileError. Source: CoreDNS
 * plugin/kubernetes/setup.go.
 */
export function kubernetesOptions(directive: CorefileDirective, zones: readonly string[]): KubernetesOptions {
  const origins = resolvePluginZones(directive.args, zones);
  if (origins.every(isReverse)) throw new CorefileError(directive.line, "non-reverse zone name must be used");
  const options = parseProperties(directive, { ...DIRECTIVE_DEFAULTS, zones: origins }, PROPERTIES, propertyError);
  if (options.namespaces.size > 0 && options.namespaceLabels)
    throw new CorefileError(directive.line, "namespaces and namespace_labels cannot both be set");
  return options;
}

export const setup: PluginSetup = (directive, context, directives) => {
  requireOnce(directives);
  const options = kubernetesOptions(directive, context.block.zones);
  const pods = context.podsMode ?? options.pods;
  if (pods === "verified") context.watchPods();
  return kubernetes({ ...options, pods }, context);
};
