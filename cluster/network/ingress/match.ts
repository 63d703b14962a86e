/** Pure functions that find the Ingress rule for a request. */
import { goRegExp, RegExpError } from "../../../api/regexp/index.js";
import { ANY_HOST, type IngressHost, type IngressPath, type ServiceBackend, toWildcard } from "./table.js";

/** Finds a host's rules: exact match, then wildcard, then catch-all. */
export function matchHost(sites: ReadonlyMap<string, IngressHost>, host: string): IngressHost | undefined {
  return sites.get(host) ?? sites.get(toWildcard(host)) ?? sites.get(ANY_HOST);
}

/**
 * Common endings of regex paths. For each, `captureGroups` takes the request path after the literal prefix, and returns
 * the groups for `rewrite-target`, or undefined if it does not match.
 */
const PATTERN_SUFFIXES: readonly (readonly [
  suffix: string,
  captureGroups: (rest: string) => readonly string[] | undefined,
])[] = [
  [
    "(/|$)(.*)",
    (rest) => {
      if (rest === "") return ["", ""];
      return rest.startsWith("/") ? ["/", rest.slice(1)] : undefined;
    },
  ],
  ["/?(.*)", (rest) => [rest.replace(/^\//, "")]],
  ["/(.*)", (rest) => (rest.startsWith("/") ? [rest.slice(1)] : undefined)],
  ["(.*)", (rest) => [rest]],
];

/**
 * Matches a regex path, ignoring case as nginx does. Returns the capture groups, or undefined if there is no match.
 * Groups are captured only if the pattern is a literal prefix followed by one of PATTERN_SUFFIXES. Any other pattern
 * that matches gives an empty array.
 */
function matchPattern(pattern: string, path: string): readonly string[] | undefined {
  const [suffix, captureGroups] = PATTERN_SUFFIXES.find(([end]) => pattern.endsWith(end)) ?? [];
  const prefix = suffix ? pattern.slice(0, -suffix.length) : pattern;
  if (/^[\w/.~%-]*$/.test(prefix)) {
    if (!path.toLowerCase().startsWith(prefix.toLowerCase())) return undefined;
    return captureGroups ? captureGroups(path.slice(prefix.length)) : [];
  }
  try {
    return goRegExp(`(?i)^${pattern}`).test(path) ? [] : undefined;
  } catch (error) {
    if (error instanceof RegExpError) return undefined;
    throw error;
  }
}

function matchPath({ matches, path: rulePath }: IngressPath, path: string): readonly string[] | undefined {
  const matchers = {
    exact: () => path === rulePath,
    elements: () =>
      path === rulePath ||
      path.startsWith(rulePath.endsWith("/") ? rulePath : `${rulePath}/`) ||
      `${path}/` === rulePath,
    text: () => path.startsWith(rulePath),
  };
  if (matches === "pattern") return matchPattern(rulePath, path);
  return matchers[matches]() ? [] : undefined;
}

export interface IngressRoute {
  readonly backend: ServiceBackend;
  readonly maxBodyBytes: number;
  /** The rewritten path to send to the backend, if any. */
  readonly target?: string;
}

/** Finds the route for an unescaped path, or returns undefined if no rule matches. */
export function matchRoute(site: IngressHost | undefined, path: string): IngressRoute | undefined {
  for (const location of site?.locations ?? []) {
    const groups = matchPath(location, path);
    if (!groups) continue;
    const { backend, target, maxBodyBytes } = location;
    return (
      backend && {
        backend,
        maxBodyBytes,
        target: target?.replace(/\$(\d)/g, (_, number) => groups[Number(number) - 1] ?? ""),
      }
    );
  }
  return site?.fallback;
}
