/** A cluster takes an empty store or empty credentials for a first start. For a known learner, they are a loss. */
import { statSync } from "node:fs";
import path from "node:path";

const CONSEQUENCES = {
  "store.db": "begins the lab again, with an empty cluster",
  "credentials.json": "has a new link, code and kubeconfig",
};

function isMissingOrEmpty(file: string): boolean {
  try {
    return statSync(file).size === 0;
  } catch (error) {
    // The cluster's start reports any other error.
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

/** Returns warnings for the teacher. Call it before the learner's cluster starts. */
export const describeLostFiles = (learnerName: string, folder: string): string[] =>
  Object.entries(CONSEQUENCES).flatMap(([name, consequence]) => {
    const file = path.join(folder, name);
    return isMissingOrEmpty(file) ? `${file} was missing or empty, so ${learnerName} ${consequence}` : [];
  });
