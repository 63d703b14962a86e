/** Generates scripts whose every command has an effect, and which can be waiting in any construct of the shell. */
import { seededRandom } from "../../../../cluster/randomness/random.js";

export interface GeneratedScript {
  readonly image: string;
  readonly shell: "sh" | "bash";
  readonly text: string;
  /** The times between the copies. */
  readonly pausesMs: readonly number[];
}

const SHELLS = [
  { image: "busybox:1.36", shell: "sh" },
  { image: "debian:12", shell: "sh" },
  { image: "debian:12", shell: "bash" },
] as const;

const MAX_DEPTH = 3;
const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

export function generateScript(seed: number): GeneratedScript {
  const random = seededRandom(seed);
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)];
  const { image, shell } = pick(SHELLS);
  let lastId = 0;

  const effects: readonly ((id: number) => string)[] = [
    (id) => `echo "${id} n=$n $# $1 $? $(date +%M:%S)" >> /d/log`,
    (id) => `echo "out ${id} $n $PWD"`,
    (id) => `echo ${id} >> /tmp/own; wc -l < /tmp/own >> /d/log`,
    () => "n=$((n + 1))",
    (id) => `set -- a${id} b "$n"`,
    (id) => `mkdir /tmp/${id}.$((n += 1)).$(wc -l < /d/log) && cd /tmp/${id}.$n.* && echo made >> /d/log`,
    (id) => `umask 0${pick(["22", "77"])}; echo ${id} >> /d/file${id}; stat -c %a /d/file${id} >> /d/log`,
    (id) => `export E=${id}; printenv E >> /d/log`,
    (id) => `echo ${id} >&3`,
    (id) => `kill -0 $$ && echo ${id} has its PID >> /d/log`,
  ];
  const wait = (): string => pick(["sleep 1", "sleep 2", "command sleep 1", "timeout 1 sleep 9", "env A=1 sleep 1"]);

  /** `block` returns new commands. Background jobs write to files of their own, because their order is open. */
  const constructs: readonly ((block: () => string, id: number) => string)[] = [
    (block, id) =>
      `f${id}() { local l=${id}; ${block()}; echo "$l $1" >> /d/log; return 3; }; T=t f${id} x y; echo "$? $T" >> /d/log`,
    (block, id) => `for w${id} in a $(wc -l < /d/log); do ${block()}; echo "$w${id}" >> /d/log; done`,
    (block, id) => `i${id}=0; while ${wait()}; [ $((i${id} += 1)) -le 2 ]; do ${block()}; done`,
    (block, id) => `until false; do ${block()}; break; done; echo left ${id} >> /d/log`,
    (block) => `case $((n % 2)) in 0) n=$((n + 1)); ${block()};; *) ${block()};; esac`,
    (block, id) =>
      `if [ ! -e /d/if${id} ] && { touch /d/if${id}; ${block()}; true; }; then ${block()}; else echo again >> /d/log; fi`,
    (block) => `{ ${block()}; false; } || { ${block()}; }`,
    (block, id) => `{ echo a; ${block()}; echo b; } > /d/out${id} 2>&1`,
    (block) => `(n=50; ${block()}; exit 4); echo "$? $n" >> /d/log`,
    (block) =>
      `v="$((n += 1)) $(echo early; echo s >> /d/log) $(echo first; ${block()}; echo last)"; echo "$v" >> /d/log`,
    (block) => `sh -c ${quote(`n=7; ${block()}`)} child arg`,
    (block, id) => `echo ${quote(`rm "$0"; ${block()}`)} > /tmp/s${id}; sh /tmp/s${id}`,
    (block, id) =>
      `echo ${quote(`echo : > /tmp/l${id}\n${block()}\necho sourced >> /d/log`)} > /tmp/l${id}; . /tmp/l${id}`,
    (block) => `eval ${quote(block())}`,
    (block) => `timeout 500 sh -c ${quote(block())}`,
    (block, id) => `printf 'a\\nb\\n' | while read r${id}; do ${block()}; echo "$r${id}" >> /d/log; done`,
    (block, id) =>
      `printf 'a\\nb\\n' > /tmp/in${id}; while read r${id}; do ${block()}; echo "$r${id}"; done < /tmp/in${id}`,
    (block, id) => `while read r${id}; do ${block()}; echo "$r${id}"; done <<E${id}\nx\ny $n\nE${id}\n:`,
    (block, id) =>
      `{ echo b; ${block()}; echo a; } | ${pick(["sort", "cat -n", "wc -l", `tee -a /d/tee${id}`])} >> /d/piped${id}`,
    (block, id) => `{ printf half; ${block()}; echo; } | { read h; echo "$h" >> /d/half${id}; cat > /dev/null; }`,
    (block, id) =>
      `{ sleep 2; echo job >> /d/job${id}; exit 5; } & j${id}=$!; ${block()}; wait $j${id}; echo $? >> /d/log`,
    (block, id) => `(sh -c 'sleep 3; echo orphan >> /d/orphan${id}' &); ${block()}`,
    (block) => `sh -c ${quote(`trap ${quote(block())} USR1; kill -USR1 $$; echo after trap >> /d/log`)}`,
    (block) => `(trap ${quote(block())} EXIT; ${wait()}; exit 6); echo $? >> /d/log`,
    (block, id) => `(exec >> /d/exec${id}; ${block()}; exec sh -c 'sleep 1; echo replaced')`,
    (_, id) => `seq 30000 | { sleep 2; md5sum; } >> /d/sum${id}`,
  ];
  const bashConstructs: typeof constructs = [
    (block, id) => `for ((k${id} = 0; k${id} < 2; k${id}++)); do ${block()}; done`,
    (block) => `a+=(x); ${block()}; echo "\${a[@]}" >> /d/log`,
    (block, id) => `while read p${id}; do echo "$p${id}" >> /d/sub${id}; done < <(echo a; ${block()}; echo b)`,
    (block, id) =>
      `shopt -s lastpipe; { echo v; sleep 2; } | { read z; ${block()}; }; echo "$z" >> /d/last${id}; shopt -u lastpipe`,
    (block) => `(trap ${quote(block())} ERR; false; trap - ERR)`,
    () => `read -t 2 < <(sleep 4); echo "$? $SECONDS" >> /d/log`,
  ];

  // These run their block in `sh`, which may not be bash.
  const isChildShell = (construct: (typeof constructs)[number]): boolean =>
    /\bsh (-c \$|\/tmp)/.test(String(construct));
  const createBlock = (depth: number, isBash: boolean): string => {
    const createCommand = (): string => {
      const id = ++lastId;
      if (depth === MAX_DEPTH || random() < 0.3 * depth) return `${pick(effects)(id)}; ${wait()}`;
      const construct = pick(isBash ? [...constructs, ...bashConstructs] : constructs);
      return construct(() => createBlock(depth + 1, isBash && !isChildShell(construct)), id);
    };
    const commands = [createCommand(), `${pick(effects)(++lastId)}`];
    if (depth === 0) commands.push(createCommand(), createCommand());
    return commands.join(depth === 0 ? pick(["; ", "\n"]) : "; ");
  };

  const text = `exec 3>> /d/three; : >> /d/log; n=0\n${createBlock(0, shell === "bash")}\ntouch /tmp/done; sleep inf`;
  return { image, shell, text, pausesMs: Array.from({ length: 12 }, () => 250 * Math.floor(random() * 9)) };
}
