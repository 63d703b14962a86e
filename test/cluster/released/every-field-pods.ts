/**
 * The pods in `snapshot-every-field.tar.gz`, which 2.0.0 saved 4.5 seconds after their start. The sample has its own copy
 * of each, so a change here has no effect on it. Every script writes `start` first, which shows if it runs again.
 */

export interface SamplePod {
  readonly name: string;
  readonly script: string;
  /** Default: bash on Debian. */
  readonly shell?: "ash" | "dash";
  readonly container?: object;
}

/** mockube does not know what this image has, so the script's supervisor has something to save. */
const unknown = (script: string) => ({ shell: "ash", script, container: { image: "example.com/app:1" } }) as const;
const exec = (script: string) => ({ exec: { command: ["sh", "-c", script] } });
/** The kubelet begins to stop such a container before the snapshot. */
const STOPPED = { livenessProbe: { ...exec("false"), initialDelaySeconds: 1, periodSeconds: 1, failureThreshold: 1 } };

/** The braces make these one syntax tree, nearly all of which runs after the restore. */
const SYNTAX = `{
sleep 10
if ! true; then echo wrong; elif ! false; then echo negated; else echo wrong; fi 2>&1
if false; then echo wrong; else echo otherwise; fi
false || ! true || echo or && echo and
{ time true; } 2>&1 | grep -c real
true && time true 2>/dev/null | cat
(sleep 1; echo background) 2>&1 & echo foreground; wait
i=0; until ((i >= 2)) 2>&1; do i=$((i + 1)); done 2>&1; echo until $i
while [[ $i -gt 0 ]] 2>&1; do ((i--)); done; echo while $i
set -- p q; for x; do echo $x; done; for x in 'a  *' "b $i"; do echo "$x"; done 2>&1
for ((n = 0; n < 2; n++)); do echo count $n; done 2>&1
case b in a) echo wrong;; b|c) echo matched;& d) echo fell;;& *) echo any;; esac 2>&1
f() { echo "function $1"; }; f called; export -f f; bash -c 'f exported'
[[ ( a == a && ! -e /missing ) || -z x ]] && echo test
[[ a == b || -n x ]] && echo either
list=(x y); list+=(z); list[1]=Y; text=abc; text+=def
declare -a more=(1 2) ; declare more[5]=6 text+=g; export word="two  words"
echo \${list[1]} \${#list[@]} \${more[@]} \${unset:-default} \${text/cd/CD} \${text:1:2} "$word"
echo $(echo output) $((6 * 7)); cat <(echo read); echo written > >(cat); sleep 1
exec {fd}>/tmp/named; echo named >&$fd; ls /missing 2>/tmp/error; cat /tmp/named; wc -l </tmp/error
cat <<END
here $i
END
set -x; for x in "$i"; do :; done; case $i in *) ;; esac; set +x
} 2>&1 | grep -v '^$\\|^real\\|^user\\|^sys'`;

const STATE = `cat >/tmp/script <<'END'
declare -A map=([key]=value); list=(a b); list+=(c); declare -i sum=1; declare -r fixed=1
declare -l lower; declare -u upper; declare -n ref=sum; export shared=yes
shopt -s expand_aliases nullglob; alias greet='echo alias'; set -o pipefail; umask 027
pushd /etc >/dev/null; pushd /var >/dev/null
trap 'echo trapped' USR1; trap '' USR2; trap 'echo exit $?' EXIT
getopts ab option -ab
(sleep 20; exit 7) & job=$!
inner() { local -A map=([key]=inner); local -a list=(i); local -i sum=5; local own=1; local -l lower=L
  local -u upper=u; local -n ref=own; local -x shared=inner; sleep 10; echo "\${FUNCNAME[*]} $1 $ref"; }
outer() { inner argument; }
false | true
T=temporary outer
list+=(d); sum+=2; lower=ABC; upper=abc; echo \${map[key]} \${list[3]} $ref $lower $upper $(printenv shared) "[$T]"
(fixed=2) 2>&1; greet /none*; false | true; echo pipefail $?; umask; dirs; pwd
getopts ab option -ab; echo option $option; echo $0 $1 $$ $SECONDS
kill -USR1 $$; kill -USR2 $$; jobs; wait $job; echo job $? $((job == $!))
exit 3
END
exec bash /tmp/script positional`;

export const PODS: readonly SamplePod[] = [
  { name: "syntax", script: SYNTAX },
  { name: "state", script: STATE },
  {
    name: "sourced",
    script: `printf '%s\\n' 'f() { if (sleep 10; echo "\${FUNCNAME[*]}"; false; nosuch=\${x?unset}); then :; fi; }' 'f; echo $1' >/tmp/lib
set -- outer; . /tmp/lib inner; echo $1`,
  },
  { name: "subshell-in-eval", shell: "dash", script: "eval '(sleep 10; cd /missing)'; echo $?" },
  { name: "condition", script: "set -e; if { sleep 10; false; echo survived; } | cat; then echo then; fi" },
  { name: "exit-trap", shell: "ash", script: "trap 'echo leaving; sleep 10; echo left $?' EXIT; exit 3" },
  {
    name: "pending-trap",
    script: "trap 'echo trapped' USR1; (sleep 1; kill -USR1 $$) & sleep 10; echo after",
  },
  {
    name: "running-traps",
    script: "trap 'sleep 10; echo error' ERR; trap 'false; echo signal' USR1; kill -USR1 $$; echo after",
  },
  {
    name: "expansions",
    script: `n=0; echo $((n += 1)) \${v:=$(echo first)} $(cat <(echo stream)) <(:) \${w:-$(echo early; sleep 10; echo late)} $n`,
  },
  {
    name: "assignments",
    script: `n=0; a=$((n += 1)) b=$(exit 4) c=$(sleep 10; echo c); echo $a $c $n $?`,
  },
  { name: "environment", script: "n=0; A=$((n += 1)) B=$(echo b) sh -c 'sleep 10; echo $A $B'; echo $n" },
  { name: "late-redirection", script: "n=0; A=$((n += 1)) printenv A 2>$(sleep 10; echo /dev/null); echo $n" },
  {
    name: "loops",
    script: `set -- p q; for a; do for b in $(echo x y); do for ((i = 0; i < 2; i++)); do
while true; do case $a$b$i in none) ;; px1) sleep 10;& *) echo $a$b$i;; esac; break; done; done; done; done`,
  },
  {
    name: "lastpipe",
    script: `shopt -s lastpipe; (echo a; sleep 10; echo b) | while read x; do last=$x; done; echo $last \${PIPESTATUS[@]}`,
  },
  { name: "ended-lastpipe", script: `shopt -s lastpipe; sleep 10 | (exit 4); echo \${PIPESTATUS[@]}` },
  { name: "timed", script: "{ time sleep 10; } 2>&1 | grep real" },
  { name: "read-timeout", script: "sleep 20 | { read -t 10 x; echo $? $SECONDS; }" },
  {
    name: "jobs",
    shell: "ash",
    script: "sleep 99 & a=$!; kill $a; (exit 5) & b=$!; sleep 10 && echo chain & wait $b $!; wait $a; echo $?",
  },
  {
    name: "descriptors",
    shell: "ash",
    script: `printf '1\\n2\\n' >/tmp/in; exec 3</tmp/in 4>>/tmp/log 5>/dev/null; read a <&3
{ echo before; sleep 10; read b <&3; echo $a $b; } >/tmp/out; echo appended >&4; cat /tmp/out /tmp/log
`,
  },
  { name: "unread-pipe", shell: "ash", script: "echo unread | { sleep 10; cat; }" },
  { name: "repeated-input", shell: "ash", script: "(echo b; sleep 10; echo a) | sort" },
  { name: "repeated-output", shell: "ash", script: "(echo 1; sleep 10; echo 2) | cat /missing -" },
  { name: "xargs", shell: "ash", script: "echo 1 10 | xargs -n1 sh -c 'sleep $0; echo slept $0'" },
  { name: "deadlines", shell: "ash", script: "usleep 8000000 & timeout 10 sleep 99; wait; date +%M:%S" },
  {
    name: "flock",
    shell: "ash",
    script: `flock /tmp/x sh -c 'echo locked; sleep 10' & flock -s /tmp/s sleep 10 & sleep 6
flock -n /tmp/x true; echo $?; flock -sn /tmp/s true; echo $?; flock -n /tmp/s true; echo $?; wait`,
  },
  {
    name: "tail",
    shell: "ash",
    script: `echo a1 >/tmp/a; echo b1 >/tmp/b; timeout 12 tail -F -s 3 /tmp/a /tmp/b & sleep 1; echo a2 >>/tmp/a
sleep 4; echo a3 >>/tmp/a; sleep 3; echo b2 >>/tmp/b; wait`,
  },
  { name: "tee", shell: "ash", script: "(echo 1; sleep 10; echo 2) | tee /tmp/copy; cat /tmp/copy" },
  {
    name: "crond",
    shell: "ash",
    script: `mkdir /tmp/cron; echo '@reboot echo began >>/tmp/log; sleep 10; echo ended >>/tmp/log' >/tmp/cron/root
crond -c /tmp/cron; sleep 20; cat /tmp/log; pidof crond`,
  },
  {
    name: "hook",
    shell: "ash",
    script: "trap 'cat /tmp/log; exit 0' TERM; sleep 99 & wait",
    container: { ...STOPPED, lifecycle: { preStop: exec("echo began >>/tmp/log; sleep 10; echo ended >>/tmp/log") } },
  },
  {
    name: "stopping",
    script: "trap 'echo stopping; sleep 10; exit 9' TERM; sleep 1; sleep 99 & wait",
    container: STOPPED,
  },
  {
    name: "user",
    shell: "ash",
    script: "cd /tmp; umask 077; (sleep 10; touch f; stat -c '%n %a %u %g' $PWD/f; id -G)",
    container: { securityContext: { runAsUser: 1000, runAsGroup: 2000 } },
  },
  { name: "terminal", script: "sleep 10; kill -INT $$; sleep 1; echo survived", container: { tty: true, stdin: true } },
  {
    name: "daemon",
    shell: "ash",
    script: "nginx >/dev/null 2>&1; sleep 10; curl -s localhost | grep -c Welcome",
    container: { image: "nginx:1.27" },
  },
  { name: "skipped-program", ...unknown("./migrate || exit 1; if [ -e /tmp/x ]; then :; fi; sleep 10; cat /tmp/x") },
  { name: "skipped-installer", ...unknown("yum install x; echo $APP_HOME; [ a = b ] || sleep 10; false") },
  { name: "fixed-failure", ...unknown("./migrate; trap 'sleep 10' EXIT; exit 1") },
  { name: "fixed-test", ...unknown("./migrate; trap 'x=$(sleep 10)' EXIT; [ a = b ]") },
  { name: "missing-content", ...unknown("x=$(cat /app/version); cat /etc/os-release >/tmp/copy; sleep 10; exit 2") },
  { name: "syntax-error", ...unknown("x=$(./migrate)\nfi") },
  { name: "skipped-main", ...unknown("echo >/tmp/x; exec ./server") },
  { name: "response", ...unknown("./server & sleep 10 & sleep 1; wget -qO- localhost:8080 >/tmp/x; wait; exit 1") },
  {
    name: "response-and-input",
    ...unknown("./server & sleep 1; wget -qO- localhost:8080 >/tmp/x; read x </etc/hosts; sleep 10"),
  },
  {
    name: "refused-request",
    shell: "ash",
    script: `echo 'server { listen 81; location / { fastcgi_pass 127.0.0.1:9; } }' >/etc/nginx/conf.d/a.conf
nginx >/dev/null 2>&1; sleep 1; curl -s localhost:81 >/dev/null; sleep 10; exit 1`,
    container: { image: "nginx:1.27" },
  },
  {
    name: "redis",
    shell: "ash",
    script:
      "docker-entrypoint.sh redis-server --daemonize yes >/dev/null; sleep 1; redis-cli set a 41; sleep 10; redis-cli incr a",
    container: { image: "redis:7.4" },
  },
  { name: "packages", script: "apt-get install -y jq >/dev/null 2>&1; sleep 10; frobnicate; echo $?" },
  {
    name: "certain-failure",
    script: "trap 'sleep 10' EXIT; set -e; touch /etc/file",
    container: { securityContext: { readOnlyRootFilesystem: true } },
  },
];

/** What each script wrote after `start`, and how it ended, when 2.0.0 ran it without a restore. */
export const RESULTS: Readonly<Record<string, readonly string[]>> = {
  syntax: [
    "negated",
    "otherwise",
    "or",
    "and",
    "1",
    "foreground",
    "background",
    "until 2",
    "while 0",
    "p",
    "q",
    "a  *",
    "b 0",
    "count 0",
    "count 1",
    "matched",
    "fell",
    "any",
    "function called",
    "function exported",
    "test",
    "either",
    "Y 3 6 2 default abCDefg bc two  words",
    "output 42",
    "read",
    "written",
    "named",
    "1",
    "here 0",
    '+ for x in "$i"',
    "+ :",
    "+ case $i in",
    "+ set +x",
    "exit code 0",
  ],
  state: [
    "inner outer main argument 1",
    "value d 3 abc ABC yes []",
    "/tmp/script: line 14: fixed: readonly variable",
    "alias",
    "pipefail 1",
    "0027",
    "/var /etc /",
    "/var",
    "option b",
    "/tmp/script positional 1 10",
    "trapped",
    "[1]+  Running                 (sleep 20; exit 7) &",
    "job 7 1",
    "exit 3",
    "exit code 3",
  ],
  sourced: ["f source", "/tmp/lib: line 1: x: unset", "inner", "outer", "exit code 0"],
  "subshell-in-eval": ["sh: 1: cd: can't cd to /missing", "2", "exit code 0"],
  condition: ["survived", "then", "exit code 0"],
  "exit-trap": ["leaving", "left 0", "exit code 3"],
  "pending-trap": ["trapped", "after", "exit code 0"],
  "running-traps": ["error", "signal", "after", "exit code 0"],
  expansions: ["1 first stream /dev/fd/63 early late 1", "exit code 0"],
  assignments: ["1 c 1 0", "exit code 0"],
  environment: ["1 b", "1", "exit code 0"],
  "late-redirection": ["1", "1", "exit code 0"],
  loops: ["px0", "px1", "py0", "py1", "qx0", "qx1", "qy0", "qy1", "exit code 0"],
  lastpipe: ["b 0 0", "exit code 0"],
  "ended-lastpipe": ["0 4", "exit code 0"],
  timed: ["real\t0m10.000s", "exit code 0"],
  "read-timeout": ["142 10", "exit code 0"],
  jobs: ["chain", "Terminated", "143", "exit code 0"],
  descriptors: ["before", "1 2", "appended", "exit code 0"],
  "unread-pipe": ["unread", "exit code 0"],
  "repeated-input": ["a", "b", "exit code 0"],
  "repeated-output": ["cat: can't open '/missing': No such file or directory", "1", "2", "exit code 1"],
  xargs: ["slept 1", "slept 10", "exit code 0"],
  deadlines: ["00:10", "exit code 0"],
  flock: ["locked", "1", "0", "1", "exit code 0"],
  tail: [
    "==> /tmp/a <==",
    "a1",
    "",
    "==> /tmp/b <==",
    "b1",
    "",
    "==> /tmp/a <==",
    "a2",
    "a3",
    "",
    "==> /tmp/b <==",
    "b2",
    "exit code 0",
  ],
  tee: ["1", "2", "1", "2", "exit code 0"],
  crond: ["began", "ended", "4", "exit code 0"],
  hook: ["began", "ended", "exit code 0"],
  stopping: ["stopping", "exit code 9"],
  user: ["/tmp/f 600 1000 2000", "2000", "exit code 0"],
  terminal: ["exit code 130"],
  daemon: ["2", "exit code 0"],
  "skipped-program": [
    "./migrate is not simulated by mockube, and was skipped",
    "cat: /tmp/x: No such file or directory",
    "a placeholder runs",
  ],
  "skipped-installer": ["yum is not simulated by mockube, and was skipped", "", "a placeholder runs"],
  "fixed-failure": ["./migrate is not simulated by mockube, and was skipped", "a placeholder runs"],
  "fixed-test": ["./migrate is not simulated by mockube, and was skipped", "a placeholder runs"],
  "missing-content": ["cat: /app/version: No such file or directory", "exit code 2"],
  "syntax-error": ["a placeholder runs"],
  "skipped-main": ["a placeholder runs"],
  response: ["./server is not simulated by mockube, and was skipped", "a placeholder runs"],
  "response-and-input": ["./server is not simulated by mockube, and was skipped", "a placeholder runs"],
  "refused-request": ["exit code 1"],
  redis: ["OK", "42", "exit code 0"],
  packages: ["frobnicate is not simulated by mockube, and was skipped", "0", "a placeholder runs"],
  "certain-failure": ["touch: cannot touch '/etc/file': Read-only file system", "exit code 1"],
};

/** The pods in `snapshot-2.1.0.tar.gz`, which use the fields that were added in that release. */
export const PODS_OF_2_1: readonly SamplePod[] = [
  { name: "err-trap", script: "f() { sleep 10; false; echo inside; }; trap 'echo trapped' ERR; f; false; true" },
  {
    name: "getopts",
    shell: "dash",
    script: "f() { getopts q o; sleep 10; }; set -- -vx; getopts vx o; f -q; getopts vx o; echo $o",
  },
  { name: "ulimit", script: "ulimit -n 700 2>/dev/null; sleep 10; ulimit -n" },
];

export const RESULTS_OF_2_1: typeof RESULTS = {
  "err-trap": ["inside", "trapped", "exit code 0"],
  getopts: ["x", "exit code 0"],
  ulimit: ["700", "exit code 0"],
};
