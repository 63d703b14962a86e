/** Recognizes the official images of databases. */
import { parseReference } from "../../api/machinery/image-reference.js";
import type { DatabaseFacts, DataLayout } from "../../containers/databases/database.js";
import { databaseOfOfficialImage } from "../../containers/databases/index.js";

export interface DatabaseImage extends DataLayout, Pick<DatabaseFacts, "programs" | "isSql"> {}

export function findDatabaseImage(image: string): DatabaseImage | undefined {
  const reference = parseReference(image);
  // A string is the error message for an invalid reference.
  if (typeof reference === "string") return undefined;
  const database = databaseOfOfficialImage(reference);
  const layout = database?.layoutOf(reference);
  return database && layout && { ...layout, programs: database.programs, isSql: database.isSql };
}
