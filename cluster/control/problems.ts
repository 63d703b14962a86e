/** The routes from which the web UI learns which objects have problems. They quote no logs. */

import { PODS, type Pod } from "../../client/api.js";
import { formatKubeconfigFlag } from "../../client/explanations/commands.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { isAddon } from "../../client/helpers/addons.js";
import { listProblems, listUsage } from "../../diagnosis/check/problems.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { describeFault, isLasting } from "../../diagnosis/records/faults.js";
import { loadTranslator } from "../../diagnosis/why/index.js";
import { affectsCommand } from "../../kubelet/pod/skips.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { PlaneWith } from "../plane/types.js";
import { readReader } from "./caller.js";

/** A skip that names what is `missing` is only a part of a command, whose other parts have run. */
function listPlaceholderImages({ skippedCommands }: CheckContext, { metadata, spec }: Pod): string[] {
  return [...spec.containers, ...(spec.initContainers ?? [])]
    .filter(({ name }) =>
      skippedCommands(metadata.uid ?? "", name).some((skip) => affectsCommand(skip) && !skip.missing),
    )
    .map(({ image = "" }) => image);
}

export const problemRoutes = ({
  evidence: { checkContext },
  time: { startupGate },
}: PlaneWith<"time" | "evidence">): ControlEndpoints => ({
  "GET problems": {
    namesCauses: "always",
    isOpenToPage: true,
    async handle(query) {
      await startupGate.wait();
      const translate = translatorFor(
        readReader(query, checkContext),
        await loadTranslator(query.get("language") ?? undefined),
      );
      return { problems: await listProblems(checkContext, translate) };
    },
  },
  // What the commands in advice have after `kubectl`. The web UI adds it to its own.
  "GET problems/kubeconfig-flag": {
    namesCauses: "never",
    isOpenToPage: true,
    handle: (query) => ({ flag: formatKubeconfigFlag(readReader(query, checkContext).kubeconfig()) }),
  },
  "GET problems/usage": {
    namesCauses: "always",
    isOpenToPage: true,
    async handle() {
      await startupGate.wait();
      return { volumes: await listUsage(checkContext) };
    },
  },
  "GET problems/placeholders": {
    namesCauses: "always",
    isOpenToPage: true,
    async handle() {
      await startupGate.wait();
      const pods = checkContext.informers.informer<Pod>(PODS).list();
      return {
        pods: pods.flatMap((pod) => {
          const images = isAddon(pod) ? [] : listPlaceholderImages(checkContext, pod);
          return images.length > 0 ? { namespace: pod.metadata.namespace, name: pod.metadata.name, images } : [];
        }),
      };
    },
  },
  "GET problems/faults": {
    namesCauses: "always",
    isOpenToPage: true,
    async handle(query) {
      const translate = await loadTranslator(query.get("language") ?? undefined);
      const lasting = checkContext.faults.describe().filter(isLasting);
      return {
        faults: lasting.map((fault) => ({
          id: fault.id,
          type: fault.type,
          targets: fault.targets,
          text: translate(describeFault(fault)),
        })),
      };
    },
  },
});
