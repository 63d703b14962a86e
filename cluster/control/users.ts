import { badRequest } from "../../server/errors.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { UserCredential, UserOptions } from "../identity/users.js";
import { durationParameter } from "./parameters.js";

export const userRoutes = (createUser: (options: UserOptions) => UserCredential): ControlRoutes => ({
  "POST users": (query) => {
    const lifetimeMs = durationParameter(query, "for");
    if (lifetimeMs === 0) throw badRequest("a certificate's lifetime must be greater than zero");
    return createUser({
      name: requiredParameter(query, "name"),
      groups: query.getAll("group"),
      seconds: lifetimeMs === undefined ? undefined : lifetimeMs / 1000,
    });
  },
});
