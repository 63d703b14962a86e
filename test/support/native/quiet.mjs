// Loaded in each worker before Vitest.
import module from "node:module";

// On Node 20, Vitest reports every import to another thread for `--watch`, which makes imports several times slower.
module.register = () => {};
