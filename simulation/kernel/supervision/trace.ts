/**
 * Records what a supervised process has accessed, to tell whether its failure is certain (it would also occur on a real
 * node) or due to a gap (something that mockube lacks; see supervisor.ts). Programs probe for many optional files, so a
 * missing file is usually reported to the supervisor only if the process then fails.
 */

import { posix } from "node:path";
import type { Duplex } from "node:stream";
import type { Connected, FilePermissions } from "../../../containers/contract/index.js";
import type { FullFile } from "../../errors.js";
import { type FileAccess, type FileObserver, type RefusedChange, runUnobserved } from "../../files/observer.js";
import { isLoopback } from "../loopback.js";
import { MAX_TCP_PORT } from "../network/virtual-network.js";
import { DEV_NULL } from "../streams/descriptor.js";
import { isNotSimulatedError } from "../unsimulated.js";
import { FileFailures } from "./file-failures.js";
import { isInternetHost } from "./knowledge.js";
import { judgeRefusal, spellsOutPath } from "./refusals.js";
import { describeRequest, type Gap, type Supervisor, type TracedProcess } from "./supervisor.js";

const MAX_MISSING_FILES = 16;
/** By convention, images define only upper-case variables. */
const IMAGE_VARIABLE = /^[A-Z]/;
const ACCOUNT_FILES = ["/etc/passwd", "/etc/group"];

export class ProcessTrace implements FileObserver {
  /** A shell has started the process with `&`. */
  isBackground = false;
  private hasBackgroundAncestor = false;
  private missingFiles: FileAccess[] = [];
  /** An account or variable that the real image may define. */
  private missingAccountOrVariable: string | undefined;
  /**
   * Data that the process has read and that may differ on a real node, such as a response that mockube gives for an
   * unsimulated server.
   */
  private uncertainInput: Gap | undefined;
  private hasReachedPlaceholder = false;
  private hasWrittenFile = false;
  private hasCertainError = false;
  private readonly fileFailures = new FileFailures();
  private refusedChange: RefusedChange | undefined;
  /** The source text of the shell command that is running, or that started the process. */
  private commandText = "";
  private lastErrorOutput = "";

  constructor(
    readonly supervisor: Supervisor,
    private readonly process: TracedProcess,
  ) {}

  private get knowledge() {
    return this.supervisor.options.knowledge;
  }

  get runsInBackground(): boolean {
    return this.isBackground || this.hasBackgroundAncestor;
  }

  inheritFrom(parent: ProcessTrace): void {
    this.hasBackgroundAncestor = parent.runsInBackground;
    this.commandText = parent.commandText;
  }

  onCommandStart(text: string): void {
    this.commandText = text;
    // mockube sets HOME, but an unknown image may have another value.
    if (this.knowledge.isUnknownImage && /\$\{?HOME\b|~\//.test(text)) this.supervisor.recordGuessedValue();
  }

  /**
   * Called when the process polls a file that has not grown. Abandons the command if a skipped program may be the
   * file's writer, because a script such as `daemon; tail -F log | grep -m1 up` would otherwise hang.
   */
  onFilePolled(path: string): void {
    const { supervisor, process } = this;
    const isAwaited = !this.runsInBackground && supervisor.isOutputCaptured(process);
    if (isAwaited) this.abandonIfWriterSkipped(path);
  }

  /**
   * Called when the process opens an empty named pipe without a writer. Unless a background job could still write to
   * it, the intended writer may be a skipped program.
   */
  onIdlePipeOpened(path: string): void {
    if (!this.supervisor.hasBackgroundJobs) this.abandonIfWriterSkipped(path);
  }

  private abandonIfWriterSkipped(path: string): void {
    const { supervisor } = this;
    if (supervisor.options.isServer || supervisor.options.isStrict || !supervisor.hasGap("program")) return;
    supervisor.addGap({ kind: "result", name: path });
    supervisor.abandon();
  }

  onFileMissing(access: FileAccess): void {
    this.supervisor.recordInput();
    this.knowledge.inputs.addMissingPath(access.path);
    this.fileFailures.add({ code: "ENOENT", target: access.path, isOptional: true });
    this.missingFiles.push(access);
    if (this.missingFiles.length > MAX_MISSING_FILES) this.missingFiles.shift();
  }

  /**
   * Records writes, and reads of files that may differ on a real node: those in a volume that a skipped program could
   * have written ("foreign"), and generic files that stand in for an unknown image ("substitute").
   */
  onFileOpened(access: FileAccess, isWrite: boolean): void {
    const { knowledge } = this;
    const { path } = access;
    if (!isWrite) this.supervisor.recordInput();
    if (isWrite) {
      this.hasWrittenFile = true;
      if (access.isInImage) knowledge.noteChange(path);
    } else if (knowledge.isForeign(access)) {
      this.supervisor.addGap({ kind: "result", name: path, isLatent: true });
    } else if (knowledge.isSubstitute(access) || knowledge.missesLocalProcess(path)) {
      if (ACCOUNT_FILES.includes(path)) this.missingAccountOrVariable ??= path;
      else this.uncertainInput ??= { kind: "result", name: path };
    }
  }

  onPackagesInstalled(): void {
    this.knowledge.hasInstalledPackages = true;
  }

  onUserRead(): void {
    if (this.knowledge.isUnknownUser) this.uncertainInput = { kind: "result", name: "the image's user" };
  }

  onAccessDenied(target: string, permissions: FilePermissions): void {
    this.fileFailures.add({ code: "EACCES", target, permissions });
  }

  onWriteRefused({ target, capacity, isCertain }: FullFile): void {
    this.fileFailures.add({ code: "ENOSPC", target, capacity });
    // After a branch, the real script may never have reached this command.
    if (isCertain && !this.supervisor.hasBranched) this.hasCertainError = true;
  }

  onFileRemoved(path: string): void {
    this.knowledge.noteChange(path);
  }

  onChangeRefused(change: RefusedChange): void {
    const { reason, path: target, denial } = change;
    if (reason !== "missing") this.fileFailures.add({ code: denial ? "EPERM" : "EROFS", target, ...denial });
    // In a recursive change, the first refusal is for the path that the command names.
    if (!this.refusedChange || this.refusedChange.reason === "missing") this.refusedChange = change;
  }

  onChangeOfMissingFile(path: string): void {
    const access = this.missingFiles.at(-1);
    // A lookup can fail without a missing file, and `access` is then about another path.
    if (!access || posix.basename(access.path) !== posix.basename(path)) return;
    // On a read-only root, the change fails whether or not the real image has the file.
    if (access.isInImage && this.knowledge.isRootReadOnly)
      this.onChangeRefused({ ...access, reason: "missing", isRelative: !path.startsWith("/") });
  }

  onFolderMissing(): void {
    const access = this.missingFiles.pop();
    if (!access) return;
    // The file stays last, because a gap is named after the last candidate.
    this.onFileMissing({ ...access, path: posix.dirname(access.path) });
    this.onFileMissing(access);
    this.fileFailures.add({ code: "ENOENT", target: access.path });
  }

  /**
   * Called when a program was not found. Returns whether the real container may have it, and otherwise records the
   * failure.
   */
  mayHaveProgram(name: string): boolean {
    const { supervisor, process } = this;
    if (this.knowledge.mayHaveProgram(process.files, process.env, name, supervisor.hasGap("program"))) return true;
    // The program is certainly missing, unless an unsimulated download could have installed it.
    if (!supervisor.hasGap("result")) supervisor.recordCertainFailure();
    return false;
  }

  isForeignProgram(name: string): boolean {
    return this.knowledge.isForeignProgram(this.process.files, name);
  }

  onVariableRead(name: string, isSet: boolean): void {
    this.knowledge.inputs.addVariable(name, isSet);
  }

  /** `hasDefault` is set for expansions such as `${NAME:-default}`, which expect that the variable may be unset. */
  onVariableMissing(name: string, hasDefault = false): void {
    if (!this.knowledge.isUnknownImage || !IMAGE_VARIABLE.test(name)) return;
    this.supervisor.recordGuessedValue();
    if (!hasDefault) this.missingAccountOrVariable = `$${name}`;
  }

  /**
   * Called when `set -u` ends a script. In a built-in image, only this failure is blamed on a variable: it is reported
   * when it is overridden, whereas a command that fails with an empty argument would pass silently.
   */
  onUnboundVariable(name: string): void {
    if (this.knowledge.mayHaveVariable(name) && IMAGE_VARIABLE.test(name)) this.missingAccountOrVariable = `$${name}`;
  }

  /** Whether the real image may have users and groups that the simulated image lacks. */
  get mayHaveMoreAccounts(): boolean {
    return this.knowledge.isUnknownImage;
  }

  /** Called when a shell has printed an error in the script itself: invalid syntax, or an unbound variable. */
  onScriptError(isCertain: boolean): void {
    const { supervisor } = this;
    supervisor.clearFailure();
    if (isCertain) supervisor.recordCertainFailure();
    // A missing file, such as a library of the image, is the likelier cause.
    if (isCertain || !supervisor.lacksData) supervisor.recordSuspectFailure(this.lastErrorOutput);
  }

  /** Records a DNS lookup. Only the last query counts, because a resolver walks its search list until a name exists. */
  onDnsLookup(name: string, exists: boolean): void {
    const isOnInternet = !exists && isInternetHost(name);
    if (isOnInternet) this.uncertainInput = { kind: "result", name: `the request to ${name}` };
    this.hasCertainError = !exists && !isOnInternet;
  }

  onConnected(connection: Duplex & Pick<Connected, "isPlaceholder" | "onPlaceholderResponse">, port: number): void {
    this.supervisor.recordInput();
    if (!connection.isPlaceholder) return;
    this.uncertainInput = { kind: "result", name: describeRequest(port) };
    this.hasReachedPlaceholder = true;
    connection.onPlaceholderResponse = () => {
      this.supervisor.answeredPort = port;
      this.uncertainInput = { kind: "result", name: describeRequest(port), isResponse: true };
    };
    if (!this.supervisor.options.main) this.knowledge.notePlaceholder(port);
  }

  /** Called when a web server has answered that the request depends on a setting which is not simulated. */
  onUnsimulatedResponse(port: number, refusal: string): void {
    // A proxy puts its own name before that of the server behind it.
    const [, server, setting] = /^(?:(\w+): )*(.{0,100})/.exec(refusal) ?? [];
    const gap: Gap = {
      kind: "result",
      name: `${describeRequest(port)} (it depends on ${server}'s ${setting})`,
      server,
    };
    this.supervisor.refusedRequest = gap;
    this.supervisor.addGap(gap);
  }

  /** Called when the process knows that what it has missed so far does not affect its result. */
  onCertainResult(): void {
    this.missingFiles = [];
    this.uncertainInput = undefined;
  }

  onUnreachable(address: string, port: number): void {
    const isOwnPod = isLoopback(address) || address === this.process.machine.network.address;
    if (isOwnPod && this.knowledge.hasLocalProcess) {
      // A closed TCP port explains the failure, whichever optional files the client has looked for.
      this.missingFiles = [];
      if (port > MAX_TCP_PORT) this.uncertainInput = { kind: "result", name: "the request to a Unix socket" };
    }
    if (isOwnPod && this.knowledge.servers.mayListenOn(port)) {
      this.uncertainInput = { kind: "result", name: describeRequest(port) };
      return;
    }
    // The failure is not certain for a loopback address, or if a program was skipped, because that program might have
    // started the server.
    if (!isLoopback(address) && !this.supervisor.hasGap("program")) this.hasCertainError = true;
  }

  /**
   * Records a gap if the output contains a "not simulated" error. When a simulated server refuses a request, the
   * client's output is the only sign of it.
   */
  onOutput(text: string, isError = false): void {
    if (isError) this.lastErrorOutput = text;
    this.fileFailures.onOutput(text, isError, this.process.descriptors.get(2) === DEV_NULL);
    if (isNotSimulatedError(text)) this.supervisor.addGap({ kind: "result", name: this.process.args[0] });
  }

  /** Called for an error that does not pass through `onOutput`, such as a line of Redis's log. */
  onLog(text: string): void {
    this.fileFailures.onOutput(text, false, false);
  }

  /**
   * Called when the process or a shell command has ended. `isTest` is set for `test`, `[` and `[[`. For those, a
   * missing file can be a gap even if the test succeeds, but an unset variable is never a gap.
   */
  onCommandEnd(code: number, isTest = false): void {
    const [name = ""] = this.process.args;
    if (this.knowledge.missesLocalProcess(name)) this.uncertainInput = { kind: "result", name };
    const { supervisor, uncertainInput } = this;
    if (isTest) this.missingAccountOrVariable = undefined;
    this.reportFileFailure(code);
    if (code !== 0 || isTest) {
      if (!this.classifyRefusal()) this.classifyFailure();
      // The script may use the output of a command that failed only because a program was skipped.
      if (supervisor.isFailureUncertain && supervisor.isOutputCaptured(this.process)) supervisor.recordGuessedValue();
    } else if (uncertainInput && this.hasReachedPlaceholder && supervisor.options.main) {
      // A probe or hook reports nothing but its exit code, so its success is unknown too.
      supervisor.addGap(uncertainInput);
    } else if (uncertainInput && (this.hasWrittenFile || supervisor.isOutputCaptured(this.process))) {
      // The command succeeded, but may have passed the uncertain data on in a file or in its output.
      supervisor.addGap({ ...uncertainInput, isLatent: true });
    }

    if (this.missingFiles.length > 0) this.missingFiles = [];
    this.missingAccountOrVariable = undefined;
    this.hasCertainError = false;
    this.refusedChange = undefined;
    this.lastErrorOutput = "";
  }

  /** Makes the file that a failed command has complained about the cause of its status. */
  reportFileFailure(code: number): void {
    const failure = this.fileFailures.take();
    if (failure && code !== 0) this.process.reportAttempt(failure);
  }

  /** Classifies a failure that is due to a refused change to a file. Returns false if it may have another cause. */
  private classifyRefusal(): boolean {
    const { supervisor, knowledge, process, refusedChange: change } = this;
    if (!change) return false;
    const isPathGuessed = supervisor.hasGuessedValue && !spellsOutPath(this.commandText, change.path);
    const certainty = runUnobserved(process.files, () => judgeRefusal(knowledge, process.files, change, isPathGuessed));
    if (certainty !== "unknown") supervisor.recordSuspectFailure(this.lastErrorOutput);

    // In the real image, the new owner's name may stand for the user's own ID.
    const isOwnerGuessed = change.reason === "new-owner" && ACCOUNT_FILES.includes(this.missingAccountOrVariable ?? "");
    if (certainty === "certain" && !isOwnerGuessed) {
      // After a branch, the real script may never have reached this command.
      if (!supervisor.hasBranched) supervisor.recordCertainFailure();
      return true;
    }
    if (!knowledge.isUnknownImage && !knowledge.isForeign(change)) return false;
    supervisor.addGap({ kind: "content", name: change.path }, supervisor.isOutputCaptured(process));
    return true;
  }

  /**
   * Reports a failure as certain, or blames it on a gap. The candidates are, in order: a missing file that the real
   * container may have, an uncertain input, and a missing account or variable.
   */
  private classifyFailure(): void {
    const { supervisor, knowledge, process, uncertainInput } = this;
    const { files } = process;
    // Ignore files that have been created since. `runUnobserved` keeps these lookups out of the trace.
    const missingFiles = runUnobserved(files, () =>
      this.missingFiles.filter(({ path }) => files.kind(path) === undefined),
    );
    if (this.hasCertainError || missingFiles.some((access) => knowledge.isFromApi(access))) {
      supervisor.recordCertainFailure();
      return;
    }

    const possibleFile = runUnobserved(files, () =>
      missingFiles.findLast((access) => knowledge.mayHaveFile(files, access)),
    );
    if (possibleFile) {
      supervisor.addGap({ kind: "content", name: possibleFile.path }, supervisor.isOutputCaptured(process));
    } else if (uncertainInput) {
      supervisor.addGap(uncertainInput);
    } else if (
      missingFiles.length === 0 &&
      this.missingAccountOrVariable !== undefined &&
      !supervisor.hasCertainError
    ) {
      supervisor.addGap({ kind: "content", name: this.missingAccountOrVariable }, supervisor.isOutputCaptured(process));
    }
  }
}
