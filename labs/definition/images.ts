/** The images of a lesson, which come only from the lab's own folder. */
import { readFile, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { UserError } from "../../host/user-error.js";
import { imageFileOf, type MarkdownNode, parseMarkdown } from "../../ui/markdown/tree.js";
import type { Lab } from "./format.js";
import { withSlashes } from "./scripts.js";

const MAX_IMAGE_MIB = 5;

const filesIn = (nodes: readonly MarkdownNode[]): string[] =>
  nodes.flatMap(({ token, children }) => imageFileOf(token) ?? filesIn(children));

/** Returns the names of the images that the lab's texts show, in any language. */
export function imagesOf({ texts }: Lab): readonly string[] {
  const sections = [...texts.values()].flatMap(({ intro, steps }) => [
    intro,
    ...steps.flatMap(({ text, hints, why = "", failureMessages }) => [
      text,
      why,
      ...hints,
      ...failureMessages.values(),
    ]),
  ]);
  return [...new Set(sections.filter((text) => text.includes("![")).flatMap((text) => filesIn(parseMarkdown(text))))];
}

/**
 * Returns an image as a data URL, for an `img` element. There, an SVG runs no script and loads nothing (SVG Integration,
 * "secure animated mode"). It is never served as a document of the page's origin.
 */
export async function readImage(lab: Lab, name: string): Promise<string> {
  const refuse = (reason: string): never => {
    throw new UserError(`the image ${name} ${reason}`);
  };
  if (!imagesOf(lab).includes(name)) refuse("is not part of this lesson");
  // Archives from a Mac may spell a name in Unicode's decomposed form.
  const file = await realpath(path.join(lab.folder, name))
    .catch(() => realpath(path.join(lab.folder, name.normalize("NFD"))))
    .catch(() => refuse("is not in the lab's folder"));
  const stats = await stat(file);
  if (!isWithin(withSlashes(file), withSlashes(await realpath(lab.folder))) || !stats.isFile())
    refuse("is not in the lab's folder");
  if (stats.size > MAX_IMAGE_MIB * 2 ** 20) refuse(`is larger than ${MAX_IMAGE_MIB} MiB`);
  const extension = path.extname(name).slice(1).toLowerCase();
  const subtype = { svg: "svg+xml", jpg: "jpeg" }[extension] ?? extension;
  return `data:image/${subtype};base64,${(await readFile(file)).toString("base64")}`;
}
