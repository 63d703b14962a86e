import { readdirSync } from "node:fs";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

/** Returns the names of a folder's entries, or none if it cannot be read. */
export const readableEntries = (folder: string): string[] => unlessThrows(() => readdirSync(folder)) ?? [];
