/** The user of a request. Source: authentication.k8s.io UserInfo. */
export interface UserInfo {
  readonly name: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** The user of requests without credentials. */
export const ANONYMOUS: UserInfo = { name: "system:anonymous", groups: ["system:unauthenticated"] };

/** The user in every kubeconfig that mockube writes. */
export const ADMIN: UserInfo = { name: "admin", uid: "admin", groups: ["system:masters", "system:authenticated"] };
