// Compares a simulated nginx or httpd with the real program; see README.md.
import { launchComparison } from "../compare/launch.mjs";

await launchComparison(new URL("main.ts", import.meta.url));
