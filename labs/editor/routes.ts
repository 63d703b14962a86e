/** The HTTP routes of the editor, for one run of a lab. */
import { createLimiter } from "../../client/helpers/limiter.js";
import type { ClusterApi } from "../../client/remote/cluster-api.js";
import type { ControlRoutes } from "../../server/http/control.js";
import { type LabFolder, listFiles, readFile, saveFile } from "./folder.js";

interface EditedLab {
  readonly api: ClusterApi;
  readonly lab: { readonly name: string };
  readonly progress: { readonly started: number };
}

export function editorRoutes({ api, lab, progress }: EditedLab, openFolder: () => Promise<LabFolder>): ControlRoutes {
  const run = `${lab.name} ${progress.started}`;
  const oneAtATime = createLimiter();
  const onFile = (use: typeof saveFile) => (query: URLSearchParams, body: Buffer) => {
    // The same token opens the next lab, whose files a page that has not reloaded yet must not touch.
    if (query.get("run") !== run) return { refused: "run" };
    return openFolder()
      .then((folder) => use(folder, query.get("name") ?? "", body, query.get("version") ?? ""))
      .catch(({ code, message }: NodeJS.ErrnoException) => ({ refused: code ?? message }));
  };
  return {
    "GET lab/files": async () => ({ run, ...listFiles(await openFolder()) }),
    "GET lab/file": onFile(readFile),
    "POST lab/file": onFile(saveFile),
    "POST lab/dry-run": (_, body) => oneAtATime(async () => (await import("./dry-run.js")).dryRun(api, String(body))),
  };
}
