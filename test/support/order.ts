import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * The slowest files, and the folders whose tests wait for other programs. They begin first, because a slow test at the end would run alone. Without data from
 * earlier runs, Vitest sorts by the size of files, and some of the slowest have two lines.
 */
const LONG = [
  "test/cli/lab/labs.test.ts",
  "test/readme/",
  "test/cli/class/",
  "test/bench/bench.test.ts",
  "test/ui/lesson.test.ts",
  "test/crash/",
  "test/ships/",
  "test/acceptance/",
  "test/cli/",
  "test/controllers/statefulset/invariants/",
  "test/wire/badday.test.ts",
  "test/histories/",
  "test/cluster/",
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const at = LONG.findIndex((start) => moduleId.includes(`/${start}`));
      return at < 0 ? LONG.length : at;
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}
