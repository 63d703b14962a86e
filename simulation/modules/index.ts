/** Images for user-supplied programs. They are registered per cluster, and take precedence over built-in images. */

import { SIGTERM_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { baseNameOf, type ImageReference, splitReference } from "../../api/machinery/image-reference.js";
import { debianSystem } from "../images/base/debian.js";
import { ALL_PACKAGES } from "../images/base/packages.js";
import { createProgramLayer, mergeLayers } from "../images/base/system.js";
import { markIncomplete } from "../images/catalogue/present.js";
import type { IdleServer, Image } from "../images/image.js";
import type { Program } from "../kernel/program.js";
import { findImageName } from "./names.js";
import { wrapPodProgram, wrapWebProgram } from "./run.js";
import type { PodProgram, Programs, WebProgram } from "./types.js";

/** The response of a web program is not known, so an HTTP probe always starts it. Without `port`, it takes no port away. */
const webProgramServer = ({ port }: WebProgram): IdleServer => ({
  ports: port === undefined ? [] : [port],
  stopCode: SIGTERM_EXIT_CODE,
});

/** Builds the image for a user's program. A web program is idle until its first request, so it starts on demand. */
function buildUserImage(name: string, program: PodProgram | WebProgram): Image {
  const command = baseNameOf(splitReference(name)) || name;
  const run = wrapPodProgram(typeof program === "function" ? program : wrapWebProgram(program));
  const main: Program = (process) => {
    process.trace?.supervisor.handOver();
    return run(process);
  };
  const layer = mergeLayers(debianSystem("", {}, ALL_PACKAGES), createProgramLayer({ [command]: main }));
  return markIncomplete({
    entrypoint: [command],
    layer,
    main,
    isUnknown: true,
    idleServer: typeof program === "function" ? undefined : webProgramServer(program),
  });
}

/** Creates a lookup for the images of user-supplied programs. */
export function createUserImageLookup(programs: Programs): (image: ImageReference) => Image | undefined {
  const images = new Map(Object.entries(programs).map(([name, program]) => [name, buildUserImage(name, program)]));
  return (image) => {
    const matchedName = findImageName(image, (name) => images.has(name));
    return matchedName === undefined ? undefined : images.get(matchedName);
  };
}
