/** The values that pass through the contract, but that only the simulation looks into. */

/** The simulation adds the members, in `simulation/runtime/contract-types.ts`. */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be extended from another module
export interface SimulationTypes {}

/** The type that the simulation has declared under this name. It is opaque to code that is compiled without it. */
export type SimulationType<Name extends "program" | "processes" | "files" | "setting"> =
  SimulationTypes extends Record<Name, infer Declared> ? Declared : unknown;
