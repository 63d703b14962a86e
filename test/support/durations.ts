/** Records how long each test file takes, so that `.ci/run` can name the slowest. */
import { appendFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

/**
 * Appends a line for each test file, with its seconds, its project and its path, separated by tabs. The time includes
 * the file's imports. A line is written as soon as its file ends, so that an interrupted run leaves a list too.
 */
export class FileDurations implements Reporter {
  constructor(private readonly list: string) {}

  onTestModuleEnd(module: TestModule): void {
    const { setupDuration, collectDuration, duration } = module.diagnostic();
    const seconds = (setupDuration + collectDuration + duration) / 1000;
    appendFileSync(this.list, `${seconds.toFixed(1)}\t${module.project.name}\t${module.relativeModuleId}\n`);
  }
}
