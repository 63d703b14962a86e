/** Assembles the simulated cert-manager. Only the `certManager` option loads this. */
import { systemClock } from "../../client/clock/clock.js";
import type { Controller } from "../../client/controller/types.js";
import { createCertManagerController } from "../../controllers/cert-manager/index.js";
import type { CertManagerDeps } from "../../controllers/cert-manager/types.js";
import { isPlaceholderSecret } from "../../controllers/placeholder-secrets/plan.js";
import type { Services } from "../../server/pipeline/contracts/types.js";
import { seedDefinitions } from "../built-in-objects/seed-definitions.js";
import { signCertificate } from "./sign.js";

/** Written by scripts/generate-cert-manager.mjs. The build copies it, so that the bundle does not grow. */
const FILE = "./generated/cert-manager.json";

export const installDefinitions = (services: Services, isProvided: (name: string) => boolean): Promise<void> =>
  seedDefinitions(services, new URL(FILE, import.meta.url), isProvided);

export const createController = (deps: Pick<CertManagerDeps, "served" | "caCert" | "runsLocalProcess">): Controller =>
  createCertManagerController({ ...deps, sign: signCertificate, machineTime: systemClock.now, isPlaceholderSecret });
