/**
 * Authorization checks in expressions. Each call in a chain such as
 * `authorizer.group("apps").resource("deployments").check("get").allowed()` works on one of the classes below. Source:
 * apiserver pkg/cel/library/authz.go.
 */
import { nameIsDNSLabel, nameIsDNSSubdomain } from "../../machinery/names.js";
import { type CelLibrary, fail, SpecialValue } from "../evaluate/values.js";

/** An action on a resource or on a non-resource path. */
type AccessAttributes =
  | { readonly verb: string; readonly path: string }
  | {
      readonly verb: string;
      readonly group: string;
      readonly resource: string;
      readonly subresource: string;
      readonly namespace: string;
      readonly name: string;
    };

interface AccessSubject {
  readonly name: string;
  readonly groups: readonly string[];
}

/** Authorizes an action. An undefined `subject` means the requesting user. */
export type AccessCheck = (
  access: AccessAttributes,
  subject: AccessSubject | undefined,
) => { readonly allowed: boolean; readonly reason: string };

/** A value that equals only itself. */
abstract class UniqueValue extends SpecialValue {
  equals(other: this): boolean {
    return this === other;
  }
}

export class CelAuthorizer extends UniqueValue {
  readonly type = "kubernetes.authorization.Authorizer";
  constructor(
    readonly authorize: AccessCheck,
    readonly subject?: AccessSubject,
  ) {
    super();
  }
}

class PathCheck extends UniqueValue {
  readonly type = "kubernetes.authorization.PathCheck";
  constructor(
    readonly authorizer: CelAuthorizer,
    readonly path: string,
  ) {
    super();
  }
}

class GroupCheck extends UniqueValue {
  readonly type = "kubernetes.authorization.GroupCheck";
  constructor(
    readonly authorizer: CelAuthorizer,
    readonly group: string,
  ) {
    super();
  }
}

type AccessResource = Omit<Extract<AccessAttributes, { group: string }>, "verb">;

export class ResourceCheck extends UniqueValue {
  readonly type = "kubernetes.authorization.ResourceCheck";
  constructor(
    readonly authorizer: CelAuthorizer,
    readonly resource: AccessResource,
  ) {
    super();
  }
}

class CelDecision extends UniqueValue {
  readonly type = "kubernetes.authorization.Decision";
  constructor(
    readonly allowed: boolean,
    readonly reason: string,
  ) {
    super();
  }
}

const nonEmpty = (text: string, what: string): string =>
  text.trim() === "" ? fail(`${what} must not be empty`) : text;

const withField =
  (field: "subresource" | "namespace" | "name") =>
  ({ authorizer, resource }: ResourceCheck, value: string): ResourceCheck =>
    new ResourceCheck(authorizer, { ...resource, [field]: value });

function serviceAccount({ authorize }: CelAuthorizer, namespace: string, name: string): CelAuthorizer {
  const isPrefix = false;
  if (nameIsDNSSubdomain(name, isPrefix).length > 0) fail("Invalid service account name");
  if (nameIsDNSLabel(namespace, isPrefix).length > 0) fail("Invalid service account namespace");
  return new CelAuthorizer(authorize, {
    name: `system:serviceaccount:${namespace}:${name}`,
    groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`],
  });
}

function check(target: PathCheck | ResourceCheck, verb: string): CelDecision {
  const { authorize, subject } = target.authorizer;
  const { allowed, reason } = authorize(
    target instanceof PathCheck ? { verb, path: target.path } : { verb, ...target.resource },
    subject,
  );
  return new CelDecision(allowed, reason);
}

/** RBAC ignores selectors, so they do not change the decision. */
const ignoreSelector = (resourceCheck: ResourceCheck): ResourceCheck => resourceCheck;

export const AUTHORIZER_FUNCTIONS: CelLibrary = {
  path: (authorizer: CelAuthorizer, path: string) => new PathCheck(authorizer, nonEmpty(path, "path")),
  group: (authorizer: CelAuthorizer, group: string) => new GroupCheck(authorizer, group),
  serviceAccount,
  resource: ({ authorizer, group }: GroupCheck, resource: string) =>
    new ResourceCheck(authorizer, {
      group,
      resource: nonEmpty(resource, "resource"),
      subresource: "",
      namespace: "",
      name: "",
    }),
  subresource: withField("subresource"),
  namespace: withField("namespace"),
  name: withField("name"),
  fieldSelector: ignoreSelector,
  labelSelector: ignoreSelector,
  check,
  allowed: ({ allowed }: CelDecision) => allowed,
  reason: ({ reason }: CelDecision) => reason,
  // An RBAC lookup cannot fail, so a decision never has an error.
  errored: () => false,
  error: () => "",
};
