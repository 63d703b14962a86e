import type { TokenIssuer } from "../../auth/serviceaccounts/index.js";
import type { ResourceHook, ResourceHooks } from "../contracts/resource-hooks.js";
import { admissionPolicyHooks } from "./admission-policies.js";
import { authenticationReviews } from "./authentication.js";
import { authorizationReviews } from "./authorization.js";
import { componentStatuses } from "./componentstatuses.js";
import { customResourceDefinitions } from "./customresourcedefinitions.js";
import { metricsHooks } from "./metrics.js";
import type { UsageSource } from "./metrics-usage.js";
import { namespaces } from "./namespaces.js";
import { podCertificateRequests } from "./podcertificaterequests.js";
import { bindings, pods } from "./pods.js";
import { priorityClasses } from "./priorityclasses.js";
import { rbacHooks } from "./rbac.js";
import { resourceClaims, resourceClaimTemplates } from "./resourceclaims.js";
import { serviceAccounts } from "./serviceaccounts.js";
import { DEFAULT_SERVICE_RANGES, type ServiceRanges, servicesHook } from "./services.js";

interface ResourceOptions {
  /** The ranges from which Services get their cluster IPs and node ports. */
  readonly ranges?: ServiceRanges;
  /** Whether controllers run with the API server; default: yes. */
  readonly controllers?: boolean;
  /** Issues the tokens of the `serviceaccounts/token` subresource. */
  readonly tokens?: TokenIssuer;
  /** The data source for metrics.k8s.io, which is not served without one. */
  readonly usage?: UsageSource;
}

/** Returns the hooks of resources with special behaviour, keyed by `group/resource`. */
export const resourceHooks = ({
  ranges = DEFAULT_SERVICE_RANGES,
  controllers = true,
  tokens,
  usage,
}: ResourceOptions = {}): ResourceHooks =>
  new Map<string, ResourceHook>([
    ["/bindings", bindings],
    ["/componentstatuses", componentStatuses(controllers)],
    ["/namespaces", namespaces],
    ["/pods", pods],
    ["/services", servicesHook(ranges)],
    ...(tokens ? [["/serviceaccounts", serviceAccounts(tokens)] as const] : []),
    ["apiextensions.k8s.io/customresourcedefinitions", customResourceDefinitions],
    ["certificates.k8s.io/podcertificaterequests", podCertificateRequests],
    ["resource.k8s.io/resourceclaims", resourceClaims],
    ["resource.k8s.io/resourceclaimtemplates", resourceClaimTemplates],
    ["scheduling.k8s.io/priorityclasses", priorityClasses],
    ...admissionPolicyHooks,
    ...authenticationReviews,
    ...authorizationReviews,
    ...rbacHooks,
    ...(usage ? metricsHooks(usage) : []),
  ]);
