/** One clause of an Accept header. */
export interface AcceptClause {
  readonly type: string;
  readonly subtype: string;
  /** The client's preference ("quality"). Higher is better, and the default is 1. */
  readonly q: number;
  readonly params: Readonly<Record<string, string>>;
}

/** Trims spaces, but not tabs. */
const trim = (text: string): string => text.replace(/^ +| +$/g, "");

function parseClause(part: string): AcceptClause | undefined {
  const [range = "", ...rawParams] = trim(part).split(";");
  const [first = "", subtype = "", ...extraParts] = range.split("/");
  const type = trim(first);
  const hasExtraParts = extraParts.join("/") !== "";
  // A bare `*` is short for `*/*`.
  const lacksSubtype = subtype === "" && type !== "*";
  if (hasExtraParts || lacksSubtype) return undefined;

  const params: Record<string, string> = Object.create(null);
  let q = 1;
  for (const param of rawParams) {
    const [name = "", value = "", ...rest] = param.split("=");
    if (value === "" || rest.join("=") !== "") continue;
    if (trim(name) === "q") q = Number(value) || 0;
    else params[trim(name)] = trim(value);
  }
  return { type, subtype: subtype === "" ? "*" : trim(subtype), q, params };
}

const countWildcards = (clause: AcceptClause): number => Number(clause.type === "*") + Number(clause.subtype === "*");

/**
 * Parses an Accept header, sorted by quality and then specificity. Invalid clauses are ignored. Source:
 * goautoneg.ParseAccept.
 */
export function parseAccept(header: string): AcceptClause[] {
  const clauses = header.split(",").flatMap((part) => parseClause(part) ?? []);
  return clauses.sort((a, b) => b.q - a.q || countWildcards(a) - countWildcards(b));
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
