import { OutOfMemory } from "../../errors.js";
import type { Cause } from "../../kernel/causes.js";
import { ENTRY_OVERHEAD, STRING_OVERHEAD, textSize, VariableMemory } from "../../lib/process/memory.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { MAX_TEXT } from "../expansion/fields.js";

export interface Variable {
  value?: string | undefined;
  /** The elements of an array. An indexed array uses numbers as keys. */
  items?: Map<string, string>;
  /** The index at which `a+=(…)` continues, if that was the array's last change. It is 0 until an array is assigned. */
  nextIndex?: number | undefined;
  /** Whether the array is associative (`declare -A`). */
  isAssociative?: boolean;
  isExported?: boolean;
  isReadOnly?: boolean;
  /** Whether assigned values are evaluated as arithmetic expressions (`declare -i`). */
  isInteger?: boolean;
  /** The case to which assigned values are converted (`declare -l` or `declare -u`). */
  caseConversion?: "lower" | "upper";
  /** The variable that this one refers to (`declare -n`). */
  refersTo?: string;
  /** The failure behind the value, as after `code=$?`. */
  cause?: Cause | undefined;
}

/** How many `declare -n` references are followed when a name is resolved. */
const MAX_REFERENCES = 8;

function sizeOf({ value = "", items }: Variable): number {
  let size = ENTRY_OVERHEAD + textSize(value);
  for (const [key, item] of items ?? []) size += ENTRY_OVERHEAD + key.length + textSize(item);
  return size;
}

/** This key marks the scope of the assignments before a command. */
const TEMPORARY = "=";

/** A scalar counts as element 0. */
export const elementsOf = (variable: Variable | undefined): Map<string, string> =>
  variable?.items ?? new Map(variable?.value === undefined ? [] : [["0", variable.value]]);

export const isVariableName = (text: string): boolean => /^[A-Za-z_]\w*$/.test(text);

/** Returns a valid name, and throws ShellError for any other. Bash quotes the whole `word` that has the name. */
export function requireVariableName(name: string, word = name): string {
  if (isVariableName(name)) return name;
  throw new ShellError([`${name}: bad variable name`, `\`${word}': not a valid identifier`]);
}

const applyCase = ({ caseConversion }: Variable, text: string): string => {
  if (caseConversion === undefined) return text;
  return caseConversion === "lower" ? text.toLowerCase() : text.toUpperCase();
};

const readOnlyError = (name: string): ShellError =>
  new ShellError([`${name}: is read only`, `${name}: readonly variable`]);

export interface SavedVariables {
  readonly byName: ReadonlyMap<string, Omit<Variable, "cause">>;
  readonly scopes: readonly ReadonlyMap<string, Omit<Variable, "cause"> | undefined>[];
}

/** A cause refers to the processes of its own cluster. */
function copyVariables<T extends Variable | undefined>(variables: ReadonlyMap<string, T>): Map<string, T> {
  const copy = (variable: T): T =>
    variable && { ...variable, items: variable.items && new Map(variable.items), cause: undefined };
  return new Map([...variables].map(([name, variable]) => [name, copy(variable)]));
}

export class ShellVariables {
  private readonly byName = new Map<string, Variable>();
  /** Variables shadowed by the locals of running functions, innermost last. */
  private readonly scopes: Map<string, Variable | undefined>[] = [];
  /** Reports a change in the variables' memory use to the shell's process. */
  onMemoryChange = (_bytes: number): void => {};
  /** Returns the failure behind the value that is being assigned. */
  findCause = (): Cause | undefined => undefined;
  /** Sees the assignments to variables that do not exist, and returns true to keep it that way. */
  interceptAssignment = (_name: string, _text: string): boolean => false;
  onOptindChange: ((text?: string) => void) | undefined;
  private readonly memory = new VariableMemory({ allocate: (bytes) => this.onMemoryChange(bytes) }, () =>
    this.measureMemory(),
  );
  private cachedEnvironment: ReadonlyMap<string, string> | undefined;

  constructor(env: Iterable<readonly [string, string]> = []) {
    for (const [name, value] of env) this.byName.set(name, { value, isExported: true });
  }

  /** Copies the variables for a subshell. */
  fork(): ShellVariables {
    const copy = new ShellVariables();
    for (const [name, variable] of this.byName)
      copy.byName.set(name, variable.items ? { ...variable, items: new Map(variable.items) } : { ...variable });
    for (const scope of this.scopes) copy.scopes.push(new Map(scope));
    return copy;
  }

  /** Describes the variables for a fork of the cluster. */
  save(): SavedVariables {
    return { byName: copyVariables(this.byName), scopes: this.scopes.map(copyVariables) };
  }

  restore({ byName, scopes }: SavedVariables): void {
    this.byName.clear();
    for (const [name, variable] of copyVariables(byName)) this.byName.set(name, variable);
    this.scopes.push(...scopes.map(copyVariables));
    this.memory.recordWrite(this.measureMemory());
  }

  /** The memory that `fork` takes. Texts are shared. */
  get bytesPerCopy(): number {
    let count = this.byName.size;
    for (const { items } of this.byName.values()) count += items?.size ?? 0;
    return count * STRING_OVERHEAD;
  }

  find(name: string): Variable | undefined {
    const variable = this.byName.get(name);
    return variable?.refersTo === undefined ? variable : this.byName.get(this.resolveReference(name));
  }

  setReference(name: string, refersTo: string): void {
    if (refersTo === name || this.byName.get(refersTo)?.refersTo === name)
      throw unsimulatedError("a circular reference");
    this.byName.set(name, { refersTo });
  }

  isReference(name: string): boolean {
    return this.byName.get(name)?.refersTo !== undefined;
  }

  resolveReference(name: string): string {
    let current = name;
    for (let i = 0; i < MAX_REFERENCES; i++) current = this.byName.get(current)?.refersTo ?? current;
    return current;
  }

  /** Returns the variable names, sorted. */
  names(): string[] {
    return [...this.byName.keys()].sort();
  }

  /** Returns a variable for modification. Throws ShellError if it is read-only. */
  getWritable(name: string): Variable {
    let variable = this.find(name);
    if (variable?.isReadOnly) throw readOnlyError(name);
    if (!variable) {
      variable = {};
      this.byName.set(this.resolveReference(name), variable);
    }
    if (variable.items) variable.nextIndex = undefined;
    if (variable.isExported) this.cachedEnvironment = undefined;
    return variable;
  }

  set(name: string, text: string): void {
    if (text.length > MAX_TEXT) throw new OutOfMemory();
    if (!this.byName.has(name) && this.interceptAssignment(name, text)) return;
    const variable = this.getWritable(name);
    const value = applyCase(variable, text);
    if (variable.items) {
      // Assigning to an array without an index sets element 0.
      this.setItem(name, "0", value);
      return;
    }
    const growth = value.length - (variable.value?.length ?? 0);
    variable.value = value;
    variable.cause = this.findCause();
    if (name === "OPTIND") this.onOptindChange?.(value);
    this.memory.recordWrite(ENTRY_OVERHEAD + Math.max(0, growth));
  }

  setItem(name: string, key: string, text: string): void {
    const variable = this.getWritable(name);
    if (key.startsWith("-") && !variable.isAssociative) throw new ShellError(`${name}: bad array subscript`);
    const value = applyCase(variable, text);
    variable.items = elementsOf(variable);
    variable.value = undefined;
    variable.items.set(key, value);
    this.memory.recordWrite(ENTRY_OVERHEAD + key.length + value.length);
  }

  setItems(name: string, items: Map<string, string>): void {
    const variable = this.getWritable(name);
    delete variable.value;
    variable.items = items;
    this.memory.recordWrite(sizeOf(variable));
  }

  /** With `uncovers`, unsetting a local variable of a caller reveals the one that it hides, as in bash. */
  unset(name: string, uncovers = false): void {
    if (!this.find(name)) return;
    // Throws for a read-only variable, and invalidates the cached environment.
    this.getWritable(name);
    const target = this.resolveReference(name);
    this.byName.delete(target);
    if (name === "OPTIND") this.onOptindChange?.();
    const holders = uncovers ? this.scopes.filter((candidate) => candidate.has(target)) : [];
    const scope = holders.at(-1);
    if (!scope || (scope === this.scopes.at(-1) && !scope.has(TEMPORARY))) return;
    if (holders.length > 1 && holders.some((holder) => holder.has(TEMPORARY)))
      throw unsimulatedError("unsetting a variable that hides the assignment before a command");
    const hidden = scope.get(target);
    if (hidden) this.byName.set(target, hidden);
    scope.delete(target);
    this.cachedEnvironment = undefined;
  }

  export(name: string, isExported = true): void {
    this.cachedEnvironment = undefined;
    const variable = this.byName.get(name) ?? {};
    variable.isExported = isExported;
    this.byName.set(name, variable);
  }

  /** Returns the exported variables. */
  environment(): ReadonlyMap<string, string> {
    if (this.cachedEnvironment) return this.cachedEnvironment;
    const environment = new Map<string, string>();
    for (const [name, { value, isExported }] of this.byName) {
      if (isExported && value !== undefined) environment.set(name, value);
    }
    this.cachedEnvironment = environment;
    return environment;
  }

  pushScope(isTemporary = false): void {
    this.scopes.push(isTemporary ? new Map([[TEMPORARY, undefined]]) : new Map());
  }

  isLocal(name: string): boolean {
    return this.scopes.at(-1)?.has(name) === true;
  }

  /** Whether the running function has a local variable in place of an exported one. */
  hidesExport(name: string): boolean {
    const scope = this.scopes.at(-1);
    const isFromCall = this.scopes.some((outer) => outer.has(TEMPORARY) && outer.has(name));
    return !isFromCall && scope?.get(name)?.isExported === true;
  }

  popScope(): void {
    for (const [name, shadowed] of this.scopes.pop() ?? []) {
      if (shadowed?.isExported || this.byName.get(name)?.isExported) this.cachedEnvironment = undefined;
      if (shadowed) this.byName.set(name, shadowed);
      else this.byName.delete(name);
      if (name === "OPTIND") this.onOptindChange?.(shadowed?.value);
    }
  }

  /** Makes a variable local until the function returns. It keeps the value of an assignment before the call. */
  makeLocal(name: string, keepsValue = false): void {
    const scope = this.scopes.at(-1);
    if (!scope || scope.has(name)) return;
    const shadowed = this.byName.get(name);
    if (shadowed?.isReadOnly) throw readOnlyError(name);
    const isInherited = shadowed?.isExported && this.scopes.findLast((outer) => outer.has(name))?.has(TEMPORARY);
    scope.set(name, shadowed);
    this.byName.delete(name);
    if (shadowed?.isExported) this.export(name);
    if ((keepsValue || isInherited) && shadowed?.value !== undefined) this.set(name, shadowed.value);
    if (name === "OPTIND") this.onOptindChange?.();
  }

  private measureMemory(): number {
    let size = 0;
    for (const variables of [this.byName, ...this.scopes]) {
      for (const variable of variables.values()) size += variable ? sizeOf(variable) : 0;
    }
    return size;
  }
}

/** Bash lists an associative array by its hash table: FNV-1 picks one of 1,024 buckets, and newer keys come first. */
function inHashOrder(keys: readonly string[]): string[] {
  const hash = (key: string): number =>
    new Int8Array(Buffer.from(key)).reduce((sum, byte) => Math.imul(sum, 16_777_619) ^ byte, 2_166_136_261);
  const entries = keys.map((key) => ({ key, bucket: hash(key) & 1023 })).reverse();
  return entries.sort((a, b) => a.bucket - b.bucket).map(({ key }) => key);
}

/** Returns an array's keys in order. */
export function keysOf({ items, isAssociative }: Variable): string[] {
  const keys = [...(items?.keys() ?? [])];
  return isAssociative ? inHashOrder(keys) : keys.sort((a, b) => Number(a) - Number(b));
}
