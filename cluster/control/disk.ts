import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterEvidence } from "../plane/types.js";

/** No object records a disk whose PersistentVolume is gone, so only this route can tell whether it was erased. */
export const diskRoutes = ({ checkContext }: ClusterEvidence): ControlEndpoints => ({
  "GET disk": {
    namesCauses: "never",
    handle(query) {
      const csi = { driver: requiredParameter(query, "driver"), volumeHandle: requiredParameter(query, "handle") };
      return { hasFiles: checkContext.volumeFiles.hasFiles({ metadata: {}, spec: { csi } }) };
    },
  },
});
