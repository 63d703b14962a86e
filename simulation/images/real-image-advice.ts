/** Decides which images a user should make real, so that one command runs the whole app. Pure. */

import { splitReference } from "../../api/machinery/image-reference.js";
import type { ImageInventory } from "../../containers/contract/index.js";

export interface RealImageAdvice {
  /** The new value of `realImages`. */
  readonly names: readonly string[];
  /** The names that are there only because real drivers could not use their simulations. */
  readonly databases: readonly string[];
  /** The flags of `mockube up`. They name a new cluster, because one with simulated volumes cannot run real images. */
  readonly flags: string;
}

/** With more names to add than this, `*` is easier to read and to paste. */
const MAX_ADDED_NAMES = 20;
const MAX_CLUSTER_SUFFIX_LENGTH = 50;

/** Names the images without their tags and Docker Hub's prefix, as `--real-images` accepts them. */
const namesOf = (images: readonly string[]): string[] =>
  [...new Set(images.map((image) => splitReference(image).path.replace(/^docker\.io\/(?:library\/)?/, "")))].sort();

function toClusterName(name: string): string {
  const suffix = name.replace(/.*\//, "").replaceAll("_", "-").slice(-MAX_CLUSTER_SUFFIX_LENGTH);
  return `real-${suffix}`;
}

/** The advice is the same for every placeholder of a cluster. `wanted` has the images that the user has asked about. */
export function adviseRealImages(
  wanted: readonly string[],
  { real = [], placeholders = [], databases: databaseImages = [] }: Partial<ImageInventory> = {},
): RealImageAdvice {
  const programs = namesOf([...wanted, ...placeholders]);
  const databases = namesOf(databaseImages).filter((name) => !programs.includes(name));
  const added = [...programs, ...databases];
  const listed = [...new Set([...real, ...added])];
  const isAll = added.length > MAX_ADDED_NAMES || real.includes("*");
  const clusterName = toClusterName(added[0] ?? "images");
  // The present cluster may be named after one of its real images.
  const count = real.map(toClusterName).includes(clusterName) ? `-${listed.length}` : "";
  return {
    names: isAll ? ["*"] : listed,
    databases: isAll ? [] : databases,
    flags: `--name ${clusterName}${count} --environment local --real-images ${isAll ? "'*'" : listed.join()}`,
  };
}

/** Returns a sentence to append, or "". */
export const explainDatabases = ({ databases }: RealImageAdvice): string =>
  databases.length > 0
    ? ` The list includes ${databases.join(", ")}, because a simulated database refuses real drivers.`
    : "";

const REQUIREMENTS = "(needs Linux and Podman), or see mockube run --help.";

export const formatAdvice = (advice: RealImageAdvice): string =>
  `To run it, start a cluster with \`mockube up ${advice.flags}\` ${REQUIREMENTS}${explainDatabases(advice)}`;

/** The page has only the flags of `mockube up`, because scripts search a server's response for words such as "up". */
export const formatAdviceForPage = (advice: RealImageAdvice): string =>
  `To run it, start mockube with ${advice.flags} ${REQUIREMENTS}${explainDatabases(advice)}`;
