import { renderUserKubeconfig } from "../../client/kubeconfig/index.js";
import { badRequest } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import { adminConnection } from "../cluster.js";
import type { PlaneWith } from "../plane/types.js";
import { durationParameter } from "./parameters.js";

export const userRoutes = (plane: PlaneWith<"config" | "api" | "listeners">): ControlEndpoints => ({
  "POST users": {
    namesCauses: "never",
    handle: (query) => {
      const lifetimeMs = durationParameter(query, "for");
      if (lifetimeMs === 0) throw badRequest("a certificate's lifetime must be greater than zero");
      const user = plane.api.issueUserCredential({
        name: requiredParameter(query, "name"),
        groups: query.getAll("group"),
        seconds: lifetimeMs === undefined ? undefined : lifetimeMs / 1000,
      });
      const port = plane.listeners.apiServer?.port;
      return { ...user, kubeconfig: port && renderUserKubeconfig(adminConnection(plane.config, port), user) };
    },
  },
});
