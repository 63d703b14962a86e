/** The health check of the Docker image. It cannot know the flags of the container's `mockube up`. */
import { createTransport } from "../../../client/remote/transport.js";
import { findAllClusters } from "./list.js";

const TIMEOUT_MS = 10_000;

/** Sends no credentials, so the server's certificate need not be verified. Returns undefined without a response. */
async function requestReadiness(url: string): Promise<number | undefined> {
  const transport = createTransport({ url, insecure: true, proxy: false });
  const response = await transport.request("GET", "/readyz", { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  response?.on("error", () => {});
  transport.close();
  return response?.statusCode;
}

/** `url` is the default address of the API server. */
export async function isHealthy(url: string): Promise<boolean> {
  const code = await requestReadiness(url);
  const isRefused = code === 401 || code === 403;
  if (code !== undefined && !isRefused) return code === 200;

  // The cluster refuses anonymous clients, or has another address. Its state folder has credentials and that address.
  const statuses = (await findAllClusters()).map(({ status }) => status);
  if (statuses.includes("running")) return true;
  // A cluster in memory leaves no credentials, so its refusal is the only sign of life.
  return isRefused && statuses.every((status) => status === "stopped");
}
