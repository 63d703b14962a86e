/**
 * The seccomp filter for Helm; see seccomp(2). mockube checks a learner's path for symbolic links and then uses it
 * (simulation/files/disk.ts), so Helm must not create a link, or move one into place. Nor may it start a process.
 */
import { constants } from "node:os";

const { EPERM, EXDEV, ENOSYS } = constants.errno;

interface SystemCallTable {
  /** AUDIT_ARCH_* of linux/audit.h. */
  readonly auditArch: number;
  readonly prctl: number;
  readonly clone: number;
  readonly forbidden: Readonly<Record<string, number>>;
  readonly renames: Readonly<Record<string, number>>;
}

/** Source: Linux's asm/unistd_64.h and asm-generic/unistd.h. */
const SYSTEM_CALLS: Partial<Record<NodeJS.Architecture, SystemCallTable>> = {
  x64: {
    auditArch: 0xc000003e,
    prctl: 157,
    clone: 56,
    forbidden: { fork: 57, vfork: 58, link: 86, symlink: 88, mknod: 133, mknodat: 259, linkat: 265, symlinkat: 266 },
    renames: { rename: 82, renameat: 264, renameat2: 316 },
  },
  arm64: {
    auditArch: 0xc00000b7,
    prctl: 167,
    clone: 220,
    forbidden: { mknodat: 33, symlinkat: 36, linkat: 37 },
    renames: { renameat: 38, renameat2: 276 },
  },
};
/** Calls from this number on include io_uring, clone3 and the x32 ABI, which would bypass the rules. */
const FIRST_RECENT_CALL = 425;
const CLONE_THREAD = 0x10000;

/** The opcodes of classic BPF, the offsets in `struct seccomp_data`, and a filter's results. */
const OPCODE = { load: 0x20, ifEqual: 0x15, ifAtLeast: 0x35, ifAnyBit: 0x45, return: 0x06 };
const OFFSET = { call: 0, architecture: 4, firstArgument: 16 };
const RESULT = { allow: 0x7fff0000, error: 0x50000 };

type FilterInstruction = readonly [opcode: number, skipIfTrue: number, skipIfFalse: number, operand: number];

const load = (offset: number): FilterInstruction => [OPCODE.load, 0, 0, offset];
const fail = (errno: number): FilterInstruction => [OPCODE.return, 0, 0, RESULT.error | errno];
const failCalls = (calls: Readonly<Record<string, number>>, errno: number): FilterInstruction[] =>
  Object.values(calls).flatMap((call) => [[OPCODE.ifEqual, 0, 1, call], fail(errno)]);

const buildFilter = ({ auditArch, clone, forbidden, renames }: SystemCallTable): FilterInstruction[] => [
  load(OFFSET.architecture),
  [OPCODE.ifEqual, 1, 0, auditArch],
  fail(ENOSYS),

  load(OFFSET.call),
  [OPCODE.ifAtLeast, 0, 1, FIRST_RECENT_CALL],
  fail(ENOSYS),
  ...failCalls(forbidden, EPERM),
  // After this error, Helm copies the file instead.
  ...failCalls(renames, EXDEV),

  // `clone` may create only threads.
  [OPCODE.ifEqual, 0, 3, clone],
  load(OFFSET.firstArgument),
  [OPCODE.ifAnyBit, 1, 0, CLONE_THREAD],
  fail(EPERM),
  [OPCODE.return, 0, 0, RESULT.allow],
];

/**
 * Returns a command that installs the filter, verifies it, and runs its arguments. Undefined on other processors.
 * It uses Perl, because Node cannot make the call, and the `setpriv` of Debian 12 cannot either.
 */
export function seccompLauncher(perl: string): readonly string[] | undefined {
  const calls = SYSTEM_CALLS[process.arch];
  if (!calls) return undefined;
  const filter = buildFilter(calls);
  const script = `
    my ($PR_SET_SECCOMP, $SECCOMP_MODE_FILTER) = (22, 2);
    my $filter = pack("(SCCL)*", ${filter.flat().join(",")});
    my $program = pack("S x6 P", ${filter.length}, $filter);
    syscall(${calls.prctl}, $PR_SET_SECCOMP, $SECCOMP_MODE_FILTER, $program) == 0 or die "seccomp: $!\\n";
    !symlink("", "") && $! == ${EPERM} or die "seccomp: the filter has no effect\\n";
    exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!\\n";`;
  return [perl, "-f", "-e", script, "--"];
}
