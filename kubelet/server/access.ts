/** The permission that a request to a kubelet needs. Source: pkg/kubelet/server/auth.go GetRequestAttributes. */

const VERBS: Readonly<Record<string, string>> = {
  POST: "create",
  GET: "get",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

/**
 * Maps the first path segment of a kubelet request to the Node subresources that authorize it. Any one is sufficient.
 */
const SUBRESOURCES: Readonly<Record<string, readonly string[]>> = {
  checkpoint: ["checkpoint"],
  configz: ["configz", "proxy"],
  flagz: ["configz"],
  healthz: ["healthz", "proxy"],
  logs: ["log"],
  metrics: ["metrics"],
  pods: ["pods", "proxy"],
  runningpods: ["pods", "proxy"],
  stats: ["stats"],
  statusz: ["statusz"],
};

interface RequiredAccess {
  readonly verb: string;
  /** The user needs `verb` on at least one of these Node subresources. */
  readonly subresources: readonly string[];
}

export const requiredAccess = (method: string, firstPathSegment: string): RequiredAccess => ({
  verb: VERBS[method] ?? "",
  subresources: Object.hasOwn(SUBRESOURCES, firstPathSegment)
    ? (SUBRESOURCES[firstPathSegment] as readonly string[])
    : ["proxy"],
});

/** Formats the body of the kubelet's 403 response. Source: InstallAuthFilter. */
export const forbidden = (user: string, { verb, subresources }: RequiredAccess): string =>
  `Forbidden (user=${user}, verb=${verb}, resource=nodes, subresource(s)=[${subresources.join(" ")}])\n`;
