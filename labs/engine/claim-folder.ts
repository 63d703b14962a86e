/** Lets only one process run a lab, and tells a second one where the first is. */

import { unlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { lockFolder } from "../../cluster/state/folder-lock.js";
import { makeFolder } from "../../cluster/state/make-folder.js";
import { UserError } from "../../host/user-error.js";
import { hasStorageCode } from "../../storage/index.js";

/** Has the link to the page of the course that runs the lab. */
const COURSE_PAGE_FILE = ".mockube-course-page";

const inOtherCourse = (page: string): string =>
  `this lab is already running in another \`mockube course\`: go on at ${page}, or stop that course with Ctrl-C in its terminal`;

/** Locks a lab's folder, and with `again` deletes its saved state. Returns a function that unlocks it. */
export async function claimFolder(
  folder: string,
  { again, coursePage }: { readonly again?: boolean; readonly coursePage?: string },
): Promise<() => void> {
  await makeFolder(folder);
  const coursePageFile = path.join(folder, COURSE_PAGE_FILE);
  const forgetCoursePage = (): void => unlessThrows(() => unlinkSync(coursePageFile));
  let unlock: () => void;
  try {
    unlock = lockFolder(folder);
  } catch (error) {
    if (!hasStorageCode(error, "locked")) throw error;
    const otherPage = await readFile(coursePageFile, "utf8").catch(() => "");
    if (otherPage) throw new UserError(inOtherCourse(otherPage));
    throw again || coursePage ? new UserError("this lab is already running: exit its shell with Ctrl-D first") : error;
  }

  try {
    forgetCoursePage();
    if (again) await (await import("./forget.js")).clearLabState(folder);
    // A full disk must not stop the lab.
    if (coursePage) await writeFileAtomic(coursePageFile, coursePage).catch(() => {});
  } catch (error) {
    unlock();
    throw error;
  }
  return () => {
    forgetCoursePage();
    unlock();
  };
}
