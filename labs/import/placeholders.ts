/** Finds the container images of a scenario whose programs are not simulated. Pure. */
import { posix } from "node:path";
import { parseReference } from "../../api/machinery/image-reference.js";
import { findMissingPart } from "../../kubelet/images/index.js";
import { resolveCommand } from "../../simulation/images/image.js";
import { imageOf } from "../../simulation/images/index.js";
import { type ImportNote, type ScenarioFiles, textIn } from "./folder.js";
import type { ImportPhrases } from "./phrases.js";
import { type Scenario, sourcesOf } from "./scenario.js";

/** What precedes an image's name: a field of YAML or JSON, kubectl's flag, `kubectl set image`, or a task's prose. */
const IMAGE_PREFIX =
  /(?:^[\s>-]*|[{,] ?)"?image"?: *["']?|--image[= ]["']?|\bset image [^=]{1,200} [\w*-]+=|\b[Ii]mage:? `/;
const IMAGE_MENTION = new RegExp(`(?:${IMAGE_PREFIX.source})([a-z0-9][\\w./:@-]{0,255})(?=[\\s"'\`,;}]|$)`, "g");

function isPlaceholder(name: string): boolean {
  const reference = parseReference(name);
  // Troubleshooting tasks misspell images on purpose, and those pulls fail here too.
  if (typeof reference === "string" || findMissingPart(reference)) return false;
  const image = imageOf(reference);
  const [program = ""] = resolveCommand(image);
  return image.unsimulatedPrograms?.has(posix.basename(program)) === true;
}

/** Lists each image once, at its first mention. */
export function findPlaceholders(scenario: Scenario, files: ScenarioFiles, phrases: ImportPhrases): ImportNote[] {
  const notes = new Map<string, ImportNote>();
  for (const file of sourcesOf(scenario, files)) {
    for (const [i, text] of textIn(files, file).split("\n").entries()) {
      for (const [, name] of text.matchAll(IMAGE_MENTION))
        if (!notes.has(name) && isPlaceholder(name))
          notes.set(name, {
            cause: "placeholder",
            subject: name,
            file,
            line: i + 1,
            message: phrases.placeholder(name),
          });
    }
  }
  return [...notes.values()];
}
