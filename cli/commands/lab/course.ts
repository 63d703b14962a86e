/** Implements `mockube course`. Loaded on demand, to keep other commands fast. */
import { type CourseOptions, openCourse } from "../../../labs/course/index.js";
import { phrasesFor } from "../../../labs/text/phrases.js";
import { adoptAcceptedConnections } from "../../../server/error-boundary.js";
import { print, warn } from "../../output/print.js";
import { isKubectlMissing } from "../../process/find-program.js";
import { untilSignal } from "../../process/signals.js";
import { openInBrowser } from "../ui.js";
import { printClusterBug } from "./bugs.js";
import { assertOutsideLab } from "./nesting.js";
import { createLocalSandboxFactory } from "./sandbox.js";

export type CourseFlags = Omit<CourseOptions, "executable"> & { readonly open: boolean };

export async function startCourse({ open, ...flags }: CourseFlags): Promise<void> {
  await assertOutsideLab(flags);
  const signalled = untilSignal();
  adoptAcceptedConnections();
  const course = await openCourse({
    ...flags,
    executable: process.argv[1] ?? "",
    isKubectlMissing,
    findSandbox: createLocalSandboxFactory,
    onBug: printClusterBug,
    onStateLost: ({ message }) => warn(message),
  });
  try {
    const phrases = phrasesFor(flags);
    print(phrases.courseIsAt(course.url), phrases.stopCourse);
    warn(...course.problems.flat());
    if (await isKubectlMissing()) warn(phrases.noKubectl);
    if (open) openInBrowser(course.url);
    await signalled;
  } finally {
    await course.stop();
  }
}
