// Compares a simulated MongoDB server with a real one; see README.md.
import { launchComparison } from "../compare/launch.mjs";

await launchComparison(new URL("main.ts", import.meta.url));
