import type { ControlEndpoints } from "../../server/http/control.js";
import type { ProgramNotices } from "../evidence/program-notices.js";

export const noticeRoutes = (notices: ProgramNotices): ControlEndpoints => ({
  "POST notices": { namesCauses: "always", handle: () => ({ notices: notices.take() }) },
});
