import { describe, expect, it } from "vitest";
import { boot } from "../boot.js";

type Case = [behaviour: string, script: string, out: string, code: number];

function run(shell: string, script: string) {
  const { files, run } = boot();
  files.enter("/tmp");
  return run([shell, "-c", script]);
}

/** The results are those of bash 5.2.15, dash 0.5.12 and BusyBox 1.35. */
const CASES: Readonly<Record<string, Case[]>> = {
  bash: [
    [
      "opens a folder, and fails only to read it",
      `hosts=(old); mapfile hosts < /etc; echo $? \${#hosts[@]}; read -r line < /etc; echo $?; : < /etc; echo $?`,
      "0 0\n1\n0\n",
      0,
    ],
    [
      "gives the ERR trap the previous command's line if a loop's input is missing",
      "trap 'echo $LINENO' ERR\ntrue\nwhile read -r host; do\n:\ndone < hosts\n:",
      "2\n",
      0,
    ],
    [
      "prints printf's error after the last whole line",
      "printf 'ports\\nhttp=%d\\n' web 2>&1 | cut -c -5",
      "ports\nbash:\nhttp=\n",
      0,
    ],
    [
      "keeps the position of getopts with a local OPTIND",
      "f() { local OPTIND; getopts q o -q; echo $o; }; for i in 1 2; do getopts vx flag -vx; echo $flag; f; done",
      "v\nq\nx\nq\n",
      0,
    ],
    ["restarts getopts inside a word", "getopts vx o -vx; OPTIND=1; getopts vx o -vx; echo $o", "v\n", 0],
    ["passes its limits on to a child", "ulimit -n 700; bash -c 'ulimit -n'; :", "700\n", 0],
    [
      "has a read-only UID, unless it inherits one",
      "UID=1000\necho $? $UID; env UID=7 bash -c 'echo $UID'",
      "1 0\n7\n",
      0,
    ],
    ["has the same PPID in a subshell", '[ "$(echo $PPID)" = $PPID ]; echo $?', "0\n", 0],
    ["does not pass on a value for a read-only variable", "readonly mode=a; mode=b printenv mode; echo $?", "1\n", 0],
    ["uppercases one character to one", `LANG=C.UTF-8; word=größe; echo \${word^^}`, "GRÖßE\n", 0],
    ["has a default PS4", 'echo "<$PS4>"', "<+ >\n", 0],
    ["loops without a condition", "for ((n = 1; ; n *= 3)); do echo $n; ((n > 5)) && break; done", "1\n3\n9\n", 0],
    ["expands a range of one number", 'for i in {4..4}; do echo "web-$i"; done', "web-4\n", 0],
    [
      "leaves a loop from its condition",
      "f() { while return 7; do :; done; }; f; echo $?; while break; do :; done; echo after",
      "7\nafter\n",
      0,
    ],
    ["stops at a loop's missing input with -e", "set -e; while read -r host; do :; done < hosts; echo after", "", 1],
    ["stops at an assignment's error with -e", "set -e; readonly port=1\nport=2\necho after", "", 1],
    ["exits with 1 for an unset variable with -e", 'set -eu; echo "$TOKEN"', "", 1],
    [
      "keeps the ERR trap out of functions",
      "trap 'echo \"failed $?\"' ERR; probe() { false; return 4; }; probe; set -E; probe",
      "failed 4\nfailed 1\nfailed 4\n",
      4,
    ],
    [
      "keeps a function's RETURN trap out of its callees",
      "log() { :; }; job() { trap 'echo cleaned' RETURN; log; echo worked; }; job; log",
      "worked\ncleaned\n",
      0,
    ],
    ["gives a compound command its line", "trap 'echo $LINENO' ERR\ntrue\n[[ a = b ]]\n:", "3\n", 0],
    ["keeps the status at a bare exit in the EXIT trap", "trap 'echo bye; exit' EXIT; exit 9", "bye\n", 9],
    [
      "lists the parent's jobs and traps in a substitution",
      'trap \'echo x\' HUP; sleep 9 & [ "$(jobs -p)" = $! ] && kill $!; echo $? "$(trap -p HUP)"',
      "0 trap -- 'echo x' SIGHUP\n",
      0,
    ],
    ["restores options from set +o", 'saved=$(set +o); set -e; eval "$saved"; false; echo after', "after\n", 0],
    [
      "has the last argument and its own flags",
      `mkdir -p a/data && cd $_ && echo \${PWD##*/} $- $OPTIND`,
      "data hBc 1\n",
      0,
    ],
    ["draws other numbers after a seed", "RANDOM=7; [ $RANDOM$RANDOM != 77 ] && echo differ", "differ\n", 0],
    [
      "opens a named pipe in both directions",
      "mkfifo p; exec 3<>p; echo token >&3; read -u 3 word; echo $word",
      "token\n",
      0,
    ],
    ["rejects an ambiguous redirection", "name='two words'; echo x > $name; echo $?; ls", "1\n", 0],
    ["removes quotes in a replacement", `path=a/b; echo "\${path//\\//\\_}" "\${path/a/'c d'}"`, "a_b c d/b\n", 0],
    ["expands a tilde in a default", `HOME=/srv; echo \${KUBECONFIG:-~/.kube}`, "/srv/.kube\n", 0],
    [
      "joins a list with IFS in an assignment",
      "IFS=,; set -- a '' b; all=$*; echo \"$all\"; printf '<%s>' $@",
      "a,,b\n<a><><b>",
      0,
    ],
    ["counts bytes without a locale", `word=né; echo \${#word}; LANG=C.UTF-8; echo \${#word}`, "3\n2\n", 0],
    [
      "orders an associative array by its hashes",
      `declare -A m=([red]=1 [green]=2 [blue]=3); echo "\${!m[@]}"`,
      "blue red green\n",
      0,
    ],
    [
      "takes any text as a key",
      `declare -A n; k=web-0.svc; ((n[$k] += 2)); echo \${n[$k]}; unset 'n[$k]'; echo \${#n[@]}`,
      "2\n0\n",
      0,
    ],
    [
      "evaluates the indexes of an array",
      `i=6; a=([i]=x [i+3]=y); echo \${!a[@]} \${a[@]:7}; b=(4 5); echo $((b[-1])) $((2--1))`,
      "6 9 y\n5 3\n",
      0,
    ],
    [
      "reveals a hidden variable when a callee unsets it",
      "drop() { unset v; }; f() { local v=in; drop; echo $v; }; v=out; f",
      "out\n",
      0,
    ],
    ["exports declarations with -a", "set -a; declare MODE=fast; printenv MODE", "fast\n", 0],
    ["marks a variable read-only twice", "readonly n=1; readonly n; echo $?", "0\n", 0],
    [
      "quotes values as bash does",
      `zz=$'a\\tb' zy=plain; echo \${zz@Q}; set | grep ^z[yz]=`,
      "$'a\\tb'\nzy=plain\nzz=$'a\\tb'\n",
      0,
    ],
    ["expands aliases only on request", "alias hi='echo alias'\nhi 2>/dev/null; echo $?", "127\n", 0],
    ["takes a symbolic umask", "umask 022; umask g-x,o=; umask", "0037\n", 0],
    ["finds a file behind a builtin", "type -P echo >/dev/null; echo $?; type -P cd; echo $?", "0\n1\n", 0],
    ["runs a whole trap during a return", "f() { trap 'echo a; echo b' RETURN; return 3; }; f", "a\nb\n", 3],
    ["leaves a substitution with continue", 'for i in 1; do echo "<$(continue; echo x)>"; done', "<>\n", 0],
    ["compares hard links", "touch a; ln a b; [ a -ef b ]; echo $?", "0\n", 0],
    [
      "reads names that end in NUL",
      `mapfile -d '' names < <(printf 'a\\0b\\0'); echo "\${names[0]}\${names[1]}"`,
      "ab\n",
      0,
    ],
    ["joins a word across lines", "po\\\nrt=80; echo $port", "80\n", 0],
    ["allows operators in a group of a pattern", "[[ 'a;b' =~ (;|>) ]]; echo $?", "0\n", 0],
    ["reads before the start of an array and goes on", `hosts=(); echo "<\${hosts[-1]}>" $((hosts[-1]))`, "<> 0\n", 0],
    [
      "lists a declared array without a value",
      "declare -a peers; declare -p peers; peers=(); declare -p peers",
      "declare -a peers\ndeclare -a peers=()\n",
      0,
    ],
    [
      "matches bytes without a locale",
      `w=né; case $w in n??) echo "\${w%??}" "\${w:1}";; esac; printf "%.3s\\n" "\${w}e"; LANG=C.UTF-8; echo \${w%?}`,
      "n é\nné\nn\n",
      0,
    ],
    [
      "expands a tilde in any part of an assignment",
      "HOME=/srv; dirs=/bin; dirs=$dirs:~/bin; echo $dirs of=~/x --to=~/x",
      "/bin:/srv/bin of=/srv/x --to=~/x\n",
      0,
    ],
    ["lets a backslash in a variable escape in a glob", "touch 'a*' ab; p='a\\**'; echo $p", "a*\n", 0],
    [
      "gives 2 for an invalid regular expression",
      "[[ a.log =~ *.log ]]; echo $?; [[ ! a =~ * ]]; echo $?",
      "2\n0\n",
      0,
    ],
    [
      "negates a group in a test",
      "[[ !(-d /none) ]]; echo $?; [[ !(-d /) ]]; echo $?; [[ -n == ]]; echo $?",
      "0\n1\n0\n",
      0,
    ],
    [
      "knows the callers and their lines",
      `echo 'log() { echo \${BASH_SOURCE[@]} \${BASH_LINENO[0]} \${FUNCNAME[@]}; }' > lib; printf '. ./lib\\nlog\\n' > job; bash job`,
      "./lib job 2 log main\n",
      0,
    ],
    ["has the parts of its version", `echo \${BASH_VERSINFO[0]}.\${BASH_VERSINFO[1]}`, "5.2\n", 0],
    ["keeps PIPESTATUS after a compound command", `{ false | true; }; echo \${PIPESTATUS[@]}`, "1 0\n", 0],
    [
      "runs the DEBUG trap for pipelines, tests and loops",
      "trap 'n=$((n + 1))' DEBUG; true | true; [[ a ]]; for i in 1 2; do :; done; echo $n",
      "8\n",
      0,
    ],
    ["runs the RETURN trap after a sourced file", "echo : > lib; trap 'echo back' RETURN; . ./lib", "back\n", 0],
    ["keeps the status after a syntax error in a trap", "trap 'fi' EXIT; exit 5", "", 5],
    ["goes on after a syntax error in backquotes", 'echo "<`if`>"; echo after', "<>\nafter\n", 0],
    ["goes on after a loop's invalid name", "for $item in a; do :; done; echo $?", "1\n", 0],
    ["gives a local the value from before the call", "f() { local mode; echo $mode; }; mode=fast f", "fast\n", 0],
    [
      "lists and exports its options",
      "set -o | grep -c .; set -u; export SHELLOPTS; set -f; bash -c 'echo $-'; shopt -p xpg_echo",
      "27\nfhuBc\nshopt -u xpg_echo\n",
      1,
    ],
    ["stops at errors in POSIX mode", "set -o posix; readonly a=1\na=2\necho after", "", 127],
    ["takes a lone sign after set", "set a; set + -; echo $1", "a\n", 0],
    ["remembers a limit", "ulimit -n 512; ulimit -n; ulimit -Sn 256; ulimit -Hn", "512\n512\n", 0],
    ["reads its startup file with -i", "echo 'alias hi=\"echo hello\"' > rc; bash --rcfile rc -ic hi", "hello\n", 0],
    ["takes -- after alias, builtin and wait", "alias -- ll=ls && builtin -- wait --; echo $?", "0\n", 0],
    [
      "continues a line that has another delimiter",
      "printf 'a\\\\\\nb\\\\,c,d' | { read -d , v; echo $v; }",
      "ab,c\n",
      0,
    ],
    ["writes where a read has stopped", "echo abc > f; exec 3<> f; read -n 1 -u 3; printf X >&3; cat f", "aXc\n", 0],
    [
      "cannot trap INT in a background job",
      "bash -c 'trap \"echo caught\" INT; kill -INT $$; echo on' & wait",
      "on\n",
      0,
    ],
    [
      "has a PATH and a SHELL without an environment",
      `env -i /bin/bash -c 'echo $PATH \${SHELL:+set}'`,
      "/usr/local/bin:/usr/local/sbin:/usr/bin:/usr/sbin:/bin:/sbin:. set\n",
      0,
    ],
    ["tells a wrong operand of wait from an unknown process", "wait web; echo $?", "1\n", 0],
  ],
  dash: [
    [
      "gives each function its own position for getopts",
      "f() { while getopts q o; do echo $o; done; }; set -- -v -x; while getopts vx flag; do echo $flag; f -q; done",
      "v\nq\nx\nq\n",
      0,
    ],
    ["restarts getopts after a shift", "set -- -a -b -c; getopts abc o; shift; getopts abc o; echo $o", "b\n", 0],
    ["prints printf's error before its output", "printf 'ports\\n%d\\n' web 2>&1 | cut -c -5", "dash:\nports\n0\n", 0],
    ["goes on after an error in a here-document", "set -u; cat <<END\n$TOKEN\nEND\necho $?", "2\n", 0],
    ["stops at a value for a read-only variable", "readonly mode=a; mode=b env; echo after", "", 2],
    ["replaces an inherited PPID", "PPID=none dash -c 'echo $PPID' | grep -c none", "0\n", 1],
    ["calculates with a negative variable", "n=-4; echo $((n + 1))", "-3\n", 0],
    ["counts an unset variable as 0 with -u", "set -u; echo $((retries + 1))", "1\n", 0],
    ["empties OPTARG for a flag", 'set -u; getopts v flag -v; echo "$flag<$OPTARG>"', "v<>\n", 0],
    ["has no SIG prefix", "trap 'echo x' SIGTERM; echo $?", "1\n", 0],
    ["has no descriptors above 9", "echo 200>lock; cat lock", "200\n", 0],
    ["does not source from the working directory", "echo 'echo sourced' > env.sh; . env.sh", "", 2],
    ["has no dashes in function names", "wait-for() { :; }; echo after", "", 2],
    ["has no options of bash", "export -n X; echo after", "", 2],
    ["has no numbers with a base", "echo $((10#08))", "", 2],
    ["stops at a special builtin's failed redirection", ": > none/file; echo after", "", 2],
    [
      "restarts getopts with new arguments",
      "set -- -ab; getopts ab o; echo $o $OPTIND; set -- -b; getopts ab o; echo $o",
      "a 2\nb\n",
      0,
    ],
    ["cannot signal a job without job control", "sleep 9 & kill %1; echo $?; kill $!", "1\n", 0],
    ["redirects before it assigns", "echo 3 > n; count=$(cat) < n; echo $count", "3\n", 0],
    ["stops at an error in a redirection's word", "echo > $((1 / 0)); echo after", "", 2],
    [
      "negates a bracket expression only with !",
      "case a in [^b]) echo negated;; *) echo literal;; esac",
      "literal\n",
      0,
    ],
    ["keeps a large status", "f() { return 300; }; f; echo $?", "300\n", 0],
    ["has no unary -a", "[ -a / ]; echo $?", "2\n", 0],
    ["has no long options", "dash --login -c :", "", 2],
  ],
  ash: [
    ["prints printf's error in its place", "printf 'port=%d\\n' web 2>&1", "port=ash: invalid number 'web'\n0\n", 1],
    ["goes on after an error in a here-document", "cat <<END\n$((1 / 0))\nEND\necho $?", "1\n", 0],
    ["has an ERR trap", "trap 'echo failed' ERR; false; echo after", "failed\nafter\n", 0],
    ["returns a trap's status", "trap 'return 6' USR1; f() { kill -USR1 $$; echo on; }; f; echo $?", "6\n", 0],
    ["has no negative exit code", "exit -1", "", 2],
    [
      "keeps the status at a bare exit in a signal's trap",
      "ash -c 'trap \"false; exit\" TERM; kill $$'; echo $?",
      "0\n",
      0,
    ],
    ["matches . and .. with a glob", "mkdir d; cd d; touch .env; echo .*", ". .. .env\n", 0],
    ["leaves a subshell with break", "for i in 1; do (break; echo inside); echo outside; done", "outside\n", 0],
    ["keeps an assignment before exec", "mode=on exec 3>&1; echo $mode", "on\n", 0],
    ["survives an error after command", "readonly a=1; command eval a=2; echo $?", "2\n", 0],
    ["keeps a backslash at the end of the text", "eval 'echo a\\'", "a\\\n", 0],
    ["closes a block with an alias", "alias end=fi\nif :; then echo in; end", "in\n", 0],
  ],
};

describe.each(Object.keys(CASES))("%s", (shell) => {
  it.each(CASES[shell])("%s", async (_, script, out, code) => {
    expect(await run(shell, script)).toMatchObject({ out, code });
  });
});

describe("what bash has, and mockube lacks", () => {
  it.each([
    "a[1 + 1]=x",
    "declare a[2]=x",
    `a=(x); echo \${a[a[0]]}`,
    "a=([1]+=x)",
    "list=(a b) env",
    "declare -n ref='a[1]'",
    "declare -a 'a=(1 2)'",
    `a=(x); echo \${!a[@]:-none}`,
    `text=KEY; value='a&b'; echo "\${text/KEY/$value}"`,
    "f() { IFS=, local x=1; }; f",
    "type -a ls",
    "f() { :; }; type f > text",
    "getopts vx o -vx; getopts vx o -v",
    "kill -l 0",
    "kill -s XCPU $$",
    "declare -p SHELLOPTS",
    "echo /proc/self/fd/*",
    "bash --rcfile rc -i < /dev/null || exit",
    "dirs -v",
    "cd /tmp /etc",
    "command -p ls",
    "read -t 0",
    "GLOBIGNORE='*.bak'",
    "CDPATH=/etc; cd ssl",
    "cat <<$END\nx\n$END",
    "echo $GROUPS",
    "bind -l",
    "history -r",
    "set +o braceexpand",
    "set -o posix; a=1 :",
    "trap : DEBUG; for ((;0;)); do :; done",
    "trap : ERR; true | (false)",
    "echo : | bash -i || exit",
    "limits=$(ulimit -a) || exit",
    "ulimit -n 3",
    "exec -a web bash -c :",
    "command exec 3>log",
    "echo $dir{1,2}",
    "echo {x..C}",
    `declare -A m=([k]=v); echo \${m[@]:0:1}`,
    "a=([n++]=x)",
    "a=1; unset 'a[0]'",
    "declare -n a=a",
    "echo $((10#))",
    `IFS=; set a b; echo \${*:-none}`,
    "IFS=é; echo $PWD",
    `echo "\${name:-it's}"`,
    "TZ=Europe/Paris printf '%(%H)T'",
    "f() { local v; g; }; g() { unset v; }; v=1 f",
    "shopt -s expand_aliases; alias run='env ' l=ls\nrun l",
    "true &\\\n& true",
    "mkdir a b; PATH=a:b:$PATH; echo : > b/job; chmod +x b/job; job; cp -p b/job a; job",
  ])("ends the script at %s", async (script) => {
    const { out, error } = await run("bash", `${script}\necho after`);
    expect([out, error]).toEqual(["", expect.stringContaining("is not simulated by mockube")]);
  });

  it.each(['echo "at $BASH_COMMAND"', "RANDOM=3", "ulimit -n 4096", "trap : PWR"])(
    "says so, and goes on after %s",
    async (script) => {
      const { out, error } = await run("bash", `${script}\necho after`);
      expect([out, error]).toEqual([expect.stringMatching(/after\n$/), expect.stringContaining("and ignored")]);
    },
  );
});

describe("what dash has, and mockube lacks", () => {
  it.each([
    `set a/ b/; echo \${@%/}`,
    "v='a b'; command export w=$v",
    "umask a=u",
    "OPTIND=x; getopts a o",
    "echo [[:digit\\:]]",
  ])("ends the script at %s", async (script) => {
    const { out, error } = await run("dash", `${script}\necho after`);
    expect([out, error]).toEqual(["", expect.stringContaining("is not simulated by mockube")]);
  });
});

it.each([
  ["bash", "<part>\n"],
  ["ash", "<>\n"],
])("gives what %s keeps of an unfinished line when read times out", async (shell, out) => {
  const { run, clock, isAtWork } = boot();
  const result = run([shell, "-c", '{ printf part; sleep 2; } | { read -t 1 line; echo "<$line>"; }']);
  for (const _second of [1, 2]) {
    do await new Promise((resolve) => setImmediate(resolve));
    while (isAtWork() || clock.next() === undefined);
    clock.advance(1000);
  }
  expect((await result).out).toBe(out);
});

it("lets SECONDS count on from an assigned value", async () => {
  const { run, clock, isAtWork } = boot();
  const result = run(["bash", "-c", "SECONDS=40; sleep 2; echo $SECONDS"]);
  while (isAtWork() || clock.next() === undefined) await new Promise((resolve) => setImmediate(resolve));
  clock.advance(2000);
  expect((await result).out).toBe("42\n");
});
