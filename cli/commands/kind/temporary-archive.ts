import path from "node:path";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";

/** Calls `use` with the path for an archive, which is removed afterwards. */
export async function withTemporaryArchive<T>(use: (file: string) => Promise<T>): Promise<T> {
  const folder = createTemporaryFolder();
  try {
    return await use(path.join(folder, "images.tar"));
  } finally {
    await removeTemporaryFolder(folder);
  }
}
