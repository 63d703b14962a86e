import { realpath, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";

/**
 * The names of the temporary folders that envtest makes. Sources: controller-runtime pkg/internal/testing/process Init,
 * pkg/envtest setupCA.
 */
const ENVTEST_FOLDER = /^(k8s_test_framework_|envtest-serving-certs-)\d+$/;

/**
 * Removes the temporary folders of a killed envtest. Folders that the test suite chose (`CertDir`, `DataDir`) are kept.
 */
export async function removeLeftovers(folders: Iterable<string>): Promise<void> {
  const temporary = await realpath(os.tmpdir());
  for (const folder of new Set(folders)) {
    const realPath = await realpath(folder).catch(() => undefined);
    if (!realPath) continue;
    const wasCreatedByEnvtest = path.dirname(realPath) === temporary && ENVTEST_FOLDER.test(path.basename(realPath));
    if (!wasCreatedByEnvtest) continue;
    // Retry, because another process may still be writing to the folder.
    await rm(realPath, { recursive: true, force: true, maxRetries: 5 }).catch(() => {});
  }
}
