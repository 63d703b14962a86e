/** Reads the media types that a client accepts. */

/** One clause of an Accept header. */
export interface AcceptClause {
  readonly type: string;
  readonly subtype: string;
  /** The client's preference ("quality"). Higher is better, and the default is 1. */
  readonly q: number;
  readonly params: Readonly<Record<string, string>>;
}

/** Trims spaces, but not tabs. The lookbehind keeps the time linear for a long run of inner spaces. */
const trim = (text: string): string => (text.includes(" ") ? text.replace(/^ +|(?<! ) +$/g, "") : text);

/** `type/subtype` and `name=value`. Both tolerate a second separator at the end. */
const MEDIA_RANGE = /^([^/]*)\/([^/]+)\/?$/;
const PARAMETER = /^([^=]*)=([^=]+)=?$/;
/** A star without a subtype, which is short for the full wildcard. */
const LONE_STAR = /^\* *\/{0,2}$/;

function parseClause(text: string): AcceptClause | undefined {
  const [range, ...parameters] = trim(text).split(";");
  const media = MEDIA_RANGE.exec(LONE_STAR.test(range) ? "*/*" : range);
  if (!media) return undefined;
  const params: Record<string, string> = Object.create(null);
  for (const parameter of parameters) {
    const pair = PARAMETER.exec(parameter);
    if (pair) params[trim(pair[1])] = trim(pair[2]);
  }
  const q = Number(params.q ?? 1);
  delete params.q;
  return { type: trim(media[1]), subtype: trim(media[2]), q: Number.isNaN(q) ? 0 : q, params };
}

const countWildcards = ({ type, subtype }: AcceptClause): number => Number(type === "*") + Number(subtype === "*");

const byPreference = (a: AcceptClause, b: AcceptClause): number => b.q - a.q || countWildcards(a) - countWildcards(b);

/**
 * Parses an Accept header, sorted by quality and then specificity. Invalid clauses are ignored. Source:
 * goautoneg.ParseAccept.
 */
export function parseAccept(header: string): AcceptClause[] {
  return header
    .split(",")
    .map(parseClause)
    .filter((clause) => clause !== undefined)
    .sort(byPreference);
}

/**
 * Whether an Accept header contains the full wildcard, or one of the media types in `produces`. Media type parameters
 * are ignored. Source: go-restful Route.matchesAccept.
 */
export function routeAccepts(header: string | undefined, produces: readonly string[]): boolean {
  // fast path for client-go, whose Accept header ends with a wildcard
  if (!header || header.endsWith(", */*")) return true;
  return header.split(",").some((part) => {
    const type = trim(part.split(";")[0] ?? "");
    return type === "*/*" || produces.includes(type);
  });
}
