/** Runs only the first step of a check, so no cluster is started. */
import { expect } from "vitest";
import { renderPath } from "../../../testing/check/render.js";
import type { PathCheckOptions, RenderedRevision } from "../../../testing/check/types.js";
import type { createProject } from "./support.js";

export const OPTIONS: PathCheckOptions = {
  valuesFiles: [],
  helmFlags: [],
  timeoutMs: 0,
  minUptimeMs: 0,
  cluster: {},
  failsOn: () => false,
  onProgress() {},
};

export const namesIn = (revision: RenderedRevision | undefined) =>
  revision?.objects.map(({ object }) => object.metadata.name).join();

export async function renderAll(
  { folder, temporary }: Pick<ReturnType<typeof createProject>, "folder" | "temporary">,
  given: string,
  against?: string,
  rest: Partial<PathCheckOptions> = {},
) {
  const previous = process.cwd();
  const options = { ...OPTIONS, against, ...rest };
  process.chdir(folder);
  const { units } = await renderPath({ scratch: temporary, options }, given).finally(() => process.chdir(previous));
  return units;
}

export async function render(...args: Parameters<typeof renderAll>) {
  const units = await renderAll(...args);
  expect(units).toHaveLength(1);
  return units[0];
}
