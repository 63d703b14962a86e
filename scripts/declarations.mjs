// Combines the type declarations that users of the library can reach into one file. So their compiler needs no types of
// Node or of other packages, and internal modules stay hidden. It only reads the output of tsc, which always has the
// same format.
import { readFileSync } from "node:fs";
import path from "node:path";

const STRING_OR_COMMENT = /\/\*[\s\S]*?\*\/|\/\/[^\n]*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/y;
const WITH_BODY = /^(?:export )?(?:declare )?(?:abstract )?(?:interface|class|enum|namespace|module|global)\b/;

/** The statements of a module, each with the comment before it. */
export function statementsOf(text) {
  const statements = [];
  let from = 0;
  let code = -1;
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    STRING_OR_COMMENT.lastIndex = i;
    const skipped = STRING_OR_COMMENT.exec(text)?.[0];
    if (skipped) {
      if (code < 0 && /^["'`]/.test(skipped)) code = i;
      i += skipped.length - 1;
      continue;
    }
    const char = text[i];
    if (code < 0 && !/\s/.test(char)) code = i;
    if ("{([".includes(char)) depth++;
    if ("})]".includes(char)) depth--;
    if (depth > 0 || !(char === ";" || (char === "}" && WITH_BODY.test(text.slice(code, code + 60))))) continue;
    statements.push({ comment: text.slice(from, code).trim(), code: text.slice(code, i + 1) });
    from = i + 1;
    code = -1;
  }
  return statements;
}

const NAMED =
  /^(?:export )?(?:declare )?(?:abstract )?(?:interface|class|enum|type|const|let|function|namespace) ([\w$]+)/;
const parseSpecifiers = (names) =>
  names
    .split(",")
    .map((entry) => entry.trim().replace(/^type /, ""))
    .filter(Boolean)
    .map((entry) => entry.split(" as "))
    .map(([name, as = name]) => ({ name, as }));

/** The declarations of a module, its imports and its exports. */
function moduleOf(file) {
  const module = { file, own: new Map(), taken: new Map(), handed: new Map(), all: [] };
  const to = (specifier) =>
    specifier.startsWith(".") ? path.join(path.dirname(file), specifier.replace(/\.js$/, ".d.ts")) : specifier;
  for (const { comment, code } of statementsOf(readFileSync(file, "utf8"))) {
    const names = /^(import|export) (?:type )?\{([^}]*)\}(?: from "([^"]+)")?/.exec(code);
    const space = /^(import|export) (?:type )?\*(?: as ([\w$]+))? from "([^"]+)"/.exec(code);
    const name = NAMED.exec(code)?.[1];
    if (names?.[1] === "import")
      for (const entry of parseSpecifiers(names[2]))
        module.taken.set(entry.as, { file: to(names[3]), name: entry.name });
    else if (names)
      for (const entry of parseSpecifiers(names[2]))
        module.handed.set(entry.as, { file: names[3] ? to(names[3]) : file, name: entry.name });
    else if (space?.[1] === "import") module.taken.set(space[2], { file: to(space[3]), name: "*" });
    else if (space) module.all.push(to(space[3]));
    // an overloaded function has several declarations
    else if (name) module.own.set(name, [...(module.own.get(name) ?? []), { comment, code }]);
  }
  return module;
}

/** Replacements for types of Node, so that users need not install these. */
const SUBSTITUTES = { "Duplex of node:stream": "(NodeJS.ReadWriteStream & { destroy(): void })" };
/** Global types from Node or from browsers. If the user has neither, they are empty. */
const GLOBALS = ["AbortSignal", "Request", "RequestInit", "Response", "URL"];

function globalsIn(text) {
  const code = text.replace(/\/\*[\s\S]*?\*\//g, "");
  const empty = GLOBALS.filter((name) => new RegExp(`\\b${name}\\b`).test(code)).map(
    (name) => `  interface ${name} {}\n`,
  );
  if (code.includes("NodeJS.ReadWriteStream"))
    empty.push("  namespace NodeJS {\n    interface ReadWriteStream {}\n  }\n");
  return empty.length > 0 ? `declare global {\n${empty.join("")}}\n\n` : "";
}

/**
 * The declarations that the module `entry` exports or refers to, each with a unique name, and its exports. Throws if one
 * of them needs types that a user may not have.
 */
export function collectDeclarations(entry) {
  const modules = new Map();
  const read = (file) => modules.get(file) ?? modules.set(file, moduleOf(file)).get(file);
  /** The name of each declaration in the bundle, keyed by file and original name. */
  const names = new Map();
  const used = new Set();
  const declarations = [];
  const errors = [];

  const find = ({ file, name }, trail) => {
    const substitute = SUBSTITUTES[`${name} of ${file}`];
    if (substitute) return { substitute };
    if (!path.isAbsolute(file)) throw new Error(`callers may not have this type: ${trail} > ${name} of ${file}`);
    const { own, taken, handed, all } = read(file);
    if (own.has(name)) return { file, name };
    const next = handed.get(name) ?? taken.get(name);
    if (next && !(next.file === file && next.name === name)) return find(next, trail);
    if (taken.has(name)) return find(taken.get(name), trail);
    for (const other of all) {
      const found = find({ file: other, name }, trail);
      if (found) return found;
    }
    return undefined;
  };

  const include = (reference, trail) => {
    const location = find(reference, trail);
    if (!location) throw new Error(`cannot find a declaration: ${trail} > ${reference.name} of ${reference.file}`);
    if (location.substitute) return location.substitute;
    const key = `${location.file} ${location.name}`;
    if (names.has(key)) return names.get(key);
    let name = location.name;
    for (let i = 2; used.has(name); i++) name = `${location.name}${i}`;
    used.add(name);
    names.set(key, name);
    const module = read(location.file);
    const declaration = { name, file: location.file, text: "" };
    declarations.push(declaration);
    declaration.text = module.own
      .get(location.name)
      .map(
        ({ comment, code }) => `${comment ? `${comment}\n` : ""}${rewritten(code, module, location.name, name, trail)}`,
      )
      .join("\n");
    return name;
  };

  /** A statement in which references use the names of the bundle. */
  const rewritten = (code, module, oldName, newName, parentTrail) => {
    const trail = `${parentTrail} > ${oldName}`;
    const plain = code
      .replace(/^export /, "")
      .replace(/^(?=(?:abstract )?(?:class|enum|const|let|function|namespace) )/, "declare ")
      .replace(/import\("([^"]+)"\)\.([\w$]+)/g, (_, specifier, name) =>
        include(
          {
            file: specifier.startsWith(".")
              ? path.join(path.dirname(module.file), specifier.replace(/\.js$/, ".d.ts"))
              : specifier,
            name,
          },
          trail,
        ),
      );
    const TOKEN =
      /\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|(\.{3})?(\.?)([A-Za-z_$][\w$]*)(?:\.([A-Za-z_$][\w$]*))?(?=(\??:|\()?)/g;
    return plain.replace(TOKEN, (all, ...groups) => {
      const [, dot, name, member, follows] = groups;
      if (!name || dot || (follows && !member)) return all;
      if (name === oldName && module.own.has(name)) return all.replace(name, newName);
      if (module.taken.get(name)?.name === "*")
        return include({ file: module.taken.get(name).file, name: member }, trail);
      if (module.own.has(name) || module.taken.has(name))
        return all.replace(name, include({ file: module.file, name }, trail));
      if (name === "Buffer" || name === "NodeJS") errors.push(`${trail} > ${name}`);
      return all;
    });
  };

  const exported = [];
  const exportsOf = (file) => {
    const { handed, own, all } = read(file);
    return [...handed.keys(), ...own.keys(), ...all.flatMap(exportsOf)];
  };
  for (const as of exportsOf(entry)) exported.push({ name: include({ file: entry, name: as }, "the library"), as });
  if (errors.length > 0) throw new Error(`callers may not have these types:\n${errors.join("\n")}`);
  return { declarations, exported };
}

/** The declarations that the module `entry` exports, as the text of one file. */
export function bundleDeclarations(entry) {
  const { declarations, exported } = collectDeclarations(entry);
  const text = declarations.map((declaration) => declaration.text).join("\n\n");
  const names = exported.map(({ name, as }) => (name === as ? as : `${name} as ${as}`));
  const head = /Symbol\.(?:async)?[dD]ispose|\bAsyncDisposable\b/.test(text)
    ? '/// <reference lib="esnext.disposable" />\n'
    : "";
  return `${head}${globalsIn(text)}${text}\n\nexport { ${names.join(", ")} };\n`;
}
