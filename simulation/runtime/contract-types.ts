/** Fills in the types that the contract of all containers leaves to the simulation. */

import type { CarriedFiles } from "../files/saved/carried.js";
import type { CarriedSetting } from "../kernel/checkpoint/server-settings.js";
import type { Program } from "../kernel/program.js";
import type { ContainerProcesses } from "./continuation/processes.js";

declare module "../../containers/contract/simulation-types.js" {
  interface SimulationTypes {
    readonly program: Program;
    readonly processes: ContainerProcesses;
    readonly files: CarriedFiles;
    readonly setting: CarriedSetting;
  }
}
