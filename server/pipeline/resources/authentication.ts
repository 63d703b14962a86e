/**
 * Implements TokenReview and SelfSubjectReview. Sources: pkg/registry/authentication/tokenreview,
 * pkg/registry/authentication/selfsubjectreview.
 */
import type { TokenReview, TokenReviewSpec } from "../../../api/kinds/schema/api/authentication.v1.js";
import { InvalidCredentialsError } from "../../auth/authenticator.js";
import type { UserInfo } from "../../auth/user.js";
import { badRequest } from "../../errors.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { ReadServices } from "../contracts/types.js";

/** Converts a user to an authentication.k8s.io UserInfo. */
const toApiUserInfo = ({ name, uid, groups, extra }: UserInfo) => ({
  username: name,
  ...(uid ? { uid } : {}),
  groups,
  ...(extra && Object.keys(extra).length ? { extra } : {}),
});

async function review(
  { authenticateToken }: ReadServices,
  token: string,
  requestedAudiences: readonly string[],
): Promise<object> {
  try {
    const { user, audiences } = await authenticateToken(token, requestedAudiences);
    return { authenticated: true, user: toApiUserInfo(user), audiences };
  } catch (error) {
    if (error instanceof InvalidCredentialsError) return { authenticated: false, error: error.message };
    throw error;
  }
}

const tokenReview: ResourceHook<TokenReview> = {
  review(object, _target, _ctx, services) {
    const { token = "", audiences = [] }: Partial<TokenReviewSpec> = object.spec ?? {};
    if (token === "") throw badRequest("token is required for TokenReview in authentication");
    // `cacheKey` identifies a call within one request. This is the only call of its kind, so it can be empty.
    const [status] = services.callExternal([{ cacheKey: "", run: () => review(services, token, audiences) }]);
    // As upstream, merge the result into the status that the client sent.
    return { ...object, status: { user: {}, ...object.status, ...status } };
  },
};

const selfSubjectReview: ResourceHook = {
  // the response does not echo the request
  review: (_object, _target, { user }, services) => ({
    metadata: { creationTimestamp: formatTimestamp(services.now()) },
    status: { userInfo: toApiUserInfo(user) },
  }),
};

export const authenticationReviews: readonly (readonly [string, ResourceHook])[] = [
  ["authentication.k8s.io/tokenreviews", tokenReview],
  ["authentication.k8s.io/selfsubjectreviews", selfSubjectReview],
];
