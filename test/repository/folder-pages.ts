/**
 * Compares a folder's README with its imports. The page has two tables:
 *
 * - `| Folder | … |` lists every subfolder, each above those that it imports. The folders of one row do not import each
 *   other. A row may also list loose files. Those that it does not list are entry points, which stand above all rows.
 * - `| Files that import each other | Reason |`, which only a top-level folder has, lists each cycle as
 *   `` `folder/`: `a.ts`, `b.ts` ``. All its files are below one subfolder.
 */

type ImportGraph = ReadonlyMap<string, readonly string[]>;

/** Returns the names in the first cell of each row of a table. */
function rowsOf(page: string, heading: string): string[][] {
  const [, table = ""] = new RegExp(`^\\| ${heading} \\|.*\\n.*\\n((?:\\|.*\\n)*)`, "m").exec(page) ?? [];
  return [...table.matchAll(/^\|([^|]*)/gm)].map(([, cell]) =>
    [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name),
  );
}

export const hasFolderTable = (page: string): boolean => rowsOf(page, "Folder").length > 0;

/** Returns the groups of nodes that can reach each other, by Tarjan's algorithm. */
export function cyclesIn(graph: ImportGraph): string[][] {
  const cycles: string[][] = [];
  const stack: string[] = [];
  const depths = new Map<string, number>();
  function visit(node: string): number {
    const known = depths.get(node);
    if (known !== undefined) return known;
    const depth = stack.push(node) - 1;
    depths.set(node, depth);
    const lowest = Math.min(depth, ...(graph.get(node) ?? []).map(visit));
    if (lowest === depth) {
      const group = stack.splice(depth);
      for (const member of group) depths.set(member, Number.POSITIVE_INFINITY);
      if (group.length > 1) cycles.push(group.sort());
    }
    return lowest;
  }
  for (const node of graph.keys()) visit(node);
  return cycles;
}

function checkOrder(rows: readonly string[][], graph: ImportGraph): string[] {
  const partOf = (file: string): string => file.replace(/\/.*/, "/");
  const rowOf = (part: string): number => rows.findIndex((row) => row.includes(part));
  const parts = new Set([...graph.keys()].map(partOf));
  const isAllowed = (from: string, to: string): boolean =>
    from === to || rowOf(from) < rowOf(to) || (rowOf(from) === rowOf(to) && !`${from}${to}`.includes("/"));
  return [
    ...[...parts].filter((part) => part.endsWith("/") && rowOf(part) < 0).map((part) => `${part} is not listed`),
    ...rows.flat().flatMap((part) => (parts.has(part) ? [] : `${part} has no source`)),
    ...[...graph].flatMap(([file, targets]) =>
      targets.flatMap((to) =>
        isAllowed(partOf(file), partOf(to)) ? [] : `${file} imports ${to}, which is not below it`,
      ),
    ),
  ];
}

function checkCycles(rows: readonly string[][], graph: ImportGraph): string[] {
  const listed = rows.map(([folder, ...names]) => String(names.map((name) => folder + name).sort()));
  const found = cyclesIn(graph).map(String);
  return [
    ...found.flatMap((cycle) => (listed.includes(cycle) ? [] : `these import each other: ${cycle}`)),
    ...listed.flatMap((cycle) => (found.includes(cycle) ? [] : `these are no cycle: ${cycle}`)),
  ];
}

/** Returns what is untrue on the page of a folder. `imports` includes types and dynamic imports. */
export function checkPage(folder: string, page: string, imports: ImportGraph): string[] {
  const inside = (file: string): string[] =>
    file.startsWith(`${folder}/`) && imports.has(file) ? [file.slice(folder.length + 1)] : [];
  const graph = new Map(
    [...imports].flatMap(([file, targets]) => inside(file).map((name) => [name, targets.flatMap(inside)] as const)),
  );
  return [
    ...checkOrder(rowsOf(page, "Folder"), graph),
    ...(folder.includes("/") ? [] : checkCycles(rowsOf(page, "Files that import each other"), graph)),
  ];
}
