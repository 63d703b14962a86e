// Vitest imports this before a run, in its own thread.
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileAll, compiled } from "./compiled.mjs";

await compileAll();
const { default: build } = await import(pathToFileURL(compiled(fileURLToPath(new URL("../build.ts", import.meta.url)))).href);

export default (project) => {
  project.onTestsRerun(compileAll);
  return build(project);
};
