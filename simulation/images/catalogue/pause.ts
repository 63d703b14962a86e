import { executable, folder } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import type { Image, ImageCatalogue } from "../image.js";

/** Source: build/pause/linux/pause.c. */
const pause: Program = async (process) => {
  const waitForStopSignal = trapStopSignals(process);
  const signal = await waitForStopSignal();
  return writeAndReturn(
    process.stderr,
    `Shutting down, got signal: ${signal === "INT" ? "Interrupt" : "Terminated"}\n`,
  );
};

const image: Image = {
  entrypoint: ["/pause"],
  uid: 65535,
  layer: folder({ pause: executable(pause) }),
  idleServer: { ports: [] },
  isComplete: true,
};

/** The pause image, whose only file is the `pause` program. */
export const PAUSE: ImageCatalogue = { pause: () => image };
