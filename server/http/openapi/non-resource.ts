import { MEDIA_TYPES } from "../negotiate.js";
import type { OpenApiOperation } from "./model.js";

const META = "io.k8s.apimachinery.pkg.apis.meta.v1";

function documentRoute(
  path: string,
  noun: string,
  description: string,
  payload: OpenApiOperation["responses"][number]["payload"],
  types: readonly string[],
): OpenApiOperation {
  return {
    path,
    method: "get",
    verb: "get",
    noun,
    description,
    params: [],
    consumes: payload === "string" ? [] : types,
    produces: types,
    responses: [{ code: 200, description: "OK", payload }],
  };
}

/** The discovery route of a group version, such as `/apis/apps/v1/`. Source: discovery.NewAPIVersionHandler. */
export const versionRoute = (root: string): OpenApiOperation =>
  documentRoute(`${root}/`, "APIResources", "get available resources", { ref: `${META}.APIResourceList` }, MEDIA_TYPES);

/** The discovery route of a group, such as `/apis/apps/`. Source: discovery.NewAPIGroupHandler. */
export const groupRoute = (group: string): OpenApiOperation =>
  documentRoute(`/apis/${group}/`, "APIGroup", "get information of a group", { ref: `${META}.APIGroup` }, MEDIA_TYPES);

/** The routes outside any API group, keyed by the name of their document in the /openapi/v3 index. */
export const ROOT_DOCUMENTS: Readonly<Record<string, OpenApiOperation>> = {
  ".well-known/openid-configuration": documentRoute(
    "/.well-known/openid-configuration/",
    "ServiceAccountIssuerOpenIDConfiguration",
    "get service account issuer OpenID configuration, also known as the 'OIDC discovery doc'",
    "string",
    ["application/json"],
  ),
  api: documentRoute("/api/", "APIVersions", "get available API versions", { ref: `${META}.APIVersions` }, MEDIA_TYPES),
  apis: documentRoute(
    "/apis/",
    "APIVersions",
    "get available API versions",
    { ref: `${META}.APIGroupList` },
    MEDIA_TYPES,
  ),
  "openid/v1/jwks": documentRoute(
    "/openid/v1/jwks/",
    "ServiceAccountIssuerOpenIDKeyset",
    "get service account issuer OpenID JSON Web Key Set (contains public token verification keys)",
    "string",
    ["application/jwk-set+json"],
  ),
  version: documentRoute(
    "/version/",
    "CodeVersion",
    "get the version information for this server",
    { ref: "io.k8s.apimachinery.pkg.version.Info" },
    ["application/json"],
  ),
};
