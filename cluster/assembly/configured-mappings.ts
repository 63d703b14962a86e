/** Gives each mapping of the `run` option a launcher in the cluster's own process. */

import { existsSync } from "node:fs";
import path from "node:path";
import { toReference } from "../../api/machinery/image-reference.js";
import { inEnglish } from "../../client/explanations/phrase.js";
import type { ImageHold } from "../../containers/contract/index.js";
import { explainHold } from "../../kubelet/pod/hold.js";
import { findOuterIds } from "../../runtimes/common/user-ids.js";
import type { ProcessLauncher } from "../../runtimes/local/launcher/index.js";
import {
  databaseOfMapping,
  describeDefaultNetwork,
  hasDefaultNetwork,
  type ImageMapping,
  summarizeMapping,
} from "../../runtimes/local/mapping.js";
import { listServerPrograms, resolveProgram } from "../../runtimes/local/resolve-program.js";
import { findImageName } from "../../simulation/modules/names.js";
import type { Programs } from "../../simulation/modules/types.js";
import { notify } from "../options/notify.js";
import type { PlaneWith } from "../plane/types.js";
import { PROGRAMS_CONFIG_FILE, readMappedImages } from "../state/mapped-images-file.js";

/** These are only warnings, because the program may be built before a pod needs it. */
function* checkMapping(mapping: ImageMapping, cwd: string, programs: Programs = {}): Iterable<string> {
  const { image, command } = mapping;
  for (const name of Object.keys(programs).filter((module) =>
    findImageName(toReference(module), (matched) => matched === image),
  ))
    yield `image ${name} has both a module and a run entry, so the module is ignored`;
  try {
    const server = databaseOfMapping(mapping);
    if (server) listServerPrograms(server);
    else resolveProgram(command ?? [], cwd);
  } catch (error) {
    yield `containers with image ${image} cannot start: ${(error as Error).message}`;
  }
}

function notifyAboutPrograms({ config }: PlaneWith<"config">, notice: string): void {
  const isNew = config.programNotices.add(notice);
  if (isNew) notify(config.options, notice);
}

/** Resolves to the holds for the mappings whose network this machine cannot provide. It never rejects. */
export async function findNetworkHolds(mappings: readonly ImageMapping[]): Promise<ImageHold[]> {
  const onPodNetwork = mappings.map(summarizeMapping).filter(({ network }) => network === "pod");
  if (onPodNetwork.length === 0) return [];
  const { tryPodNetwork } = await import("../../runtimes/local/launcher/trial.js");
  const refusal = await tryPodNetwork();
  if (!refusal) return [];
  return onPodNetwork.map(({ image, isServer, server }) => ({
    image,
    isServer,
    server,
    cause: "noPodNetwork",
    problem: refusal.withRemedies({ hasCommand: !isServer }),
  }));
}

/** Says what keeps the mappings from working, and holds those that this machine cannot run. A fork does not repeat it. */
export function checkConfiguredMappings(plane: PlaneWith<"config" | "components">, holds: readonly ImageHold[]): void {
  const images = plane.components.pods?.mappedImages;
  if (!images) return;
  const { run, programs } = plane.config.options;
  images.hold(holds);
  const working = run.filter(({ image }) => !images.isHeld(image));
  const withDefault = working.filter(hasDefaultNetwork).map(({ image }) => image);
  const notices = [
    ...holds.map((hold) => `containers will not start, because ${inEnglish(explainHold(hold))}`),
    ...working.flatMap((mapping) => [...checkMapping(mapping, path.resolve(mapping.cwd ?? ""), programs)]),
  ];
  if (withDefault.length > 0) notices.push(describeDefaultNetwork(withDefault, "replica and fork"));
  for (const notice of notices) notifyAboutPrograms(plane, notice);
}

/** Skips the mappings that are held. `server` returns the API server's URL, which is known before any container starts. */
export function attachConfiguredMappings(
  plane: PlaneWith<"config" | "storage" | "components">,
  server: () => string,
): void {
  if (!plane.components.pods) return;
  const images = plane.components.pods.mappedImages;
  const warn = (notice: string): void => notifyAboutPrograms(plane, notice);
  const onDiscard = (notice: string): void => plane.config.programNotices.addDiscard(notice);
  for (const mapping of plane.config.options.run) {
    if (images.isHeld(mapping.image)) continue;
    const summary = summarizeMapping(mapping);
    const cwd = path.resolve(mapping.cwd ?? "");
    const createLauncher = async (): Promise<ProcessLauncher> => {
      const { ProcessLauncher } = await import("../../runtimes/local/launcher/index.js");
      const outerIds = findOuterIds(plane.config.options);
      const isShortLived = plane.storage.kind === "memory";
      return new ProcessLauncher(
        { ...mapping, network: summary.network, cwd, server: server(), warn, onDiscard, outerIds, isShortLived },
        link.directTransport(),
      );
    };
    let launcher: Promise<ProcessLauncher> | undefined;
    const link = images.attach({ ...summary, ports: mapping.ports, env: mapping.env, source: "option" }, (message) => {
      launcher ??= createLauncher();
      void launcher.then((created) => created.receive(message));
    });
  }
}

/** Holds back the containers of a kept cluster whose mappings this start lacks. */
export function holdUnmappedImages({
  config,
  storage: { folder },
  components: { pods },
}: PlaneWith<"config" | "storage" | "components">): void {
  if (!pods) return;
  const names = readMappedImages(folder).filter((name) => !config.options.run.some(({ image }) => image === name));
  if (names.length === 0) return;
  pods.mappedImages.hold(names.map((image) => ({ image, cause: "keptWithoutMapping" })));
  const file = path.join(folder, PROGRAMS_CONFIG_FILE);
  const advice = existsSync(file)
    ? `To run those programs again, open it with --config ${file}`
    : "To start them, map their images in a config file";
  notify(
    config.options,
    `the containers with image ${names.join(" or ")} are not started, because they ran local programs when this cluster was kept. ${advice}`,
  );
}
