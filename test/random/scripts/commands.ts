// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are shell scripts
/** Commands that run for ever, recurse without end, or do much work in one step. `size` scales their input. */
import { singleQuote } from "../../../api/machinery/single-quote.js";

const longLine = (size: number, char = "a"): string => `head -c ${size * 10} /dev/zero | tr '\\0' '${char}'`;

const shell = (size: number): string[] => [
  "trap 'kill 0' INT TERM EXIT; sleep 100 &\n:",
  "trap 'kill -USR1 $$; kill -USR1 $$' USR1; kill -USR1 $$",
  "trap '/bin/true' CHLD; /bin/true",
  "trap 'false; false' ERR; trap : DEBUG; while :; do false; done",
  "f() { f; f; }; f",
  "f() { eval f; eval f; }; f",
  "f() { f | f & }; f; sleep 100",
  "f() { echo $(f); }; f",
  'f() { f "$@" "$@"; }; f x',
  'f() { f "$1$1"; }; f x',
  "echo 'exec sh /tmp/self' >/tmp/self; sh /tmp/self",
  "echo '. /tmp/again' >/tmp/again; . /tmp/again",
  "echo '#!/usr/bin/env /tmp/bang' >/tmp/bang; chmod +x /tmp/bang; /tmp/bang",
  "shopt -s expand_aliases; alias a=':; a'; eval a",
  "while continue; do :; done",
  "x=x; while :; do x+=$x; done",
  'a=(x); while :; do a+=("${a[@]}"); done',
  'set x; while :; do set -- "$@" "$@"; done',
  "v0=1; for i in $(seq 60); do eval v$i=v$((i-1))+v$((i-1)); done; echo $((v60))",
  "echo /*/../*/../*/../*/../*/../*/../*",
  `eval echo $(yes '{1..99999}' | head -${size})`,
  `eval "echo $(${longLine(size, "{")})"`,
  `eval "$(${longLine(size, "(")})"`,
  `eval "$(yes ':;' | head -${size} | tr -d '\\n')"`,
  `yes x=1 | head -${size} >/tmp/long; sh /tmp/long`,
  "yes : | sh",
  `printf '%999999s' $(seq ${size})`,
  `printf '%s\\n' $(seq ${size})`,
  `a=($(seq ${size})); while :; do sleep 100 & done`,
  `seq ${size} | { mapfile a; declare -p a; echo "\${a[@]}"; }`,
  `x=$(${longLine(size)}); echo \${x//a/$x}`,
  `x=$(${longLine(size)}); echo \${#x} \${x^^} \${x%%b*}`,
  `x=$(${longLine(size, "[")}); echo $x "$x"`,
  `x=$(${longLine(size, " ")}); read a b <<<"a b$x."; echo -e "$x"`,
  `x=$(head -c ${size * 10} /dev/urandom); echo "$x"`,
  "read x </dev/zero",
  "yes 'a\\' | read x",
  "mapfile -s 99999999999 </dev/urandom",
  "(echo 'cat <<END'; yes) | bash",
  "while printf x; do :; done | bash",
  `x=$(${longLine(size)}); f() { f <<<"$x"; }; f`,
  `${longLine(size)} | xargs`,
];

const sed = (size: number): string[] => [
  ...["G;D", ":a;ba", ":a;s/.*/&&/;ta", ":a;H;G;ba", ":a;s/./&&/g;ta", ":a\na x\nba"].map(
    (script) => `echo a | sed ${singleQuote(script)}`,
  ),
  ...["y/a/b/", "l", "s/a/bb/g", ":a;s/a/b/;ta"].map((script) => `${longLine(size)} | sed '${script}'`),
  `seq ${size} | sed -n '1!G;h;$p'`,
];

const awk = (size: number): string[] => [
  "awk 'function f(s) { f(s s) } BEGIN { f(1) }'",
  "awk 'function f(n) { return n ? f(n-1) + f(n-1) : 1 } BEGIN { f(99) }'",
  "awk 'BEGIN { while (1) x = a[i++] }'",
  "awk 'BEGIN { while (1) fflush() }'",
  "awk 'BEGIN { while (1) getline }' </dev/null",
  "awk 'BEGIN { while (1) { NF = 999999; $0 = $0 } }'",
  "awk 'BEGIN { while (1) x = lshift(1, 999999999) }'",
  `awk 'BEGIN { s = "x"; while (1) gsub(/x/, s s, s) }'`,
  `seq ${size} | awk '{ a[$1] } END { while (1) for (k in a) break }'`,
  ...["while (1) x = toupper($0)", 'split($0, a, "")', '$0 = $0 "x"; print $0 == 1'].map(
    (action) => `${longLine(size, "1")} | awk '{ ${action} }'`,
  ),
];

const listsAndLinks = (size: number): string[] => [
  ...[
    "grep -f - /etc/passwd",
    "sed s/$/d/ | sed -f - /etc/passwd",
    "awk -f - /etc/passwd",
    "tar cf /dev/null -X - /etc",
  ].map((command) => `seq ${size} | sed 's,.*,/&.x/,' | ${command}`),
  "mkdir /tmp/d; cd /tmp/d; ln -s . a; ln -s . b; grep -Rs x .",
];

const SHARED_TREE = "reduce range(40) as $i (0; [., .])";
const jq = (size: number): string[] => [
  ...[
    "def f: f; f",
    "def f: . + . | f; [1] | f",
    "def f: . + [1] | f; [range(99999)] | f",
    "repeat(empty)",
    '[repeat("a" * 999999 | ascii_upcase)]',
    "[range(1e9) | {a: .}]",
    'reduce range(99) as $i ("x"; "\\(.)\\(.)")',
    'reduce range(99) as $i ("&"; tojson)',
    ...[".", "tojson", "flatten", ". + 1", `. == (${SHARED_TREE})`, "contains(.)", "walk(.)", "error"].map(
      (filter) => `${SHARED_TREE} | ${filter}`,
    ),
    `"a" * ${size} | indices("a"), gsub("a"; "b"), (explode | implode)`,
  ].map((filter) => `jq -n ${singleQuote(filter)}`),
  ...[
    'reduce .[] as $i ({}; .["k\\($i)"] = 1)',
    "reduce .[] as $i ([]; [$i] + .)",
    ".[] |= . + 1",
    ".[] |= [range(999)]",
    "del(.[])",
    ". - reverse",
    "contains(reverse)",
    "map([.]) | add",
    "map(tostring) | sort, unique",
    ". as $all | map($all | reverse)",
  ].map((filter) => `seq ${size} | jq -s ${singleQuote(filter)}`),
  `seq ${size} | jq -R -n '[inputs]'`,
];

const bc = (size: number): string[] => [
  ...[
    "x = 2; while (1) x *= x",
    "define f(x) { return f(x + 1); }\nf(1)",
    "while (1) a[i++] = 9^9999",
    "scale = 40000; 4 * a(1); sqrt(2)",
    "scale = 999999999; e(1)",
    "e(10^30)",
    "l(.000000000000000000000000000000000000000000000000001)",
    "scale = 90000; obase = 2; 1 / 3",
  ].map((program) => `echo ${singleQuote(program)} | bc -l`),
  `(${longLine(size, "9")}; echo) | bc`,
];

const redis = (size: number): string[] => {
  const fill = (command: string): string => `seq ${size} | xargs -n 5000 redis-cli ${command}`;
  return [
    `(printf 'rpush list '; seq -s ' ' ${size}) | redis-cli`,
    `${fill("rpush list")}; redis-cli lpop list ${size}`,
    `${fill("sadd set")}; redis-cli srandmember set -${size}`,
    `${fill("sadd set")}; redis-cli sunion $(yes set | head -9999)`,
    `${fill("zadd ranks")}; (echo multi; yes zrank ranks 2 | head -999; echo exec) | redis-cli`,
    `${fill("zadd ranks")}; yes zrank ranks 2 >/dev/tcp/127.0.0.1/6379`,
    `${longLine(size)} | redis-cli -x set text; redis-cli mget $(yes text | head -9999)`,
    `${longLine(size)} | redis-cli -x set text; yes get text >/dev/tcp/127.0.0.1/6379`,
  ].map((script) => `redis-server & until redis-cli ping; do sleep 0.1; done; ${script}`);
};

const mongo = (): string[] =>
  [
    "while (true) {}",
    "const f = (n) => n > 0 && (f(n - 1) || f(n - 1)); f(99)",
    "let a = [1]; a.forEach((x) => a.push(a.indexOf(2)))",
    "let a = [1]; let i = 0; while (i < 40) { a = [a, a]; i = i + 1 }; print(a + 1)",
    "let a = [1]; let i = 0; while (i < 40) { a = [a, a]; i = i + 1 }; printjson(a)",
  ].map((code) => `mongod & until mongosh --eval 1; do sleep 0.1; done; mongosh --eval ${singleQuote(code)}`);

const postgres = (size: number): string[] =>
  [
    "psql -c 'select count(*) from t a, t b, t c, t d'",
    "for i in $(seq 20); do psql -c 'select count(*) from t a, t b, t c, t d' & done; wait",
    "yes 'insert into t select * from t;' | psql",
    `(printf 'select '; ${longLine(size, "(")}) | psql`,
    `(printf 'select 1 in ('; seq -s, ${size}; echo ')') | psql`,
  ].map(
    (script) => `export POSTGRES_PASSWORD=example PGUSER=postgres; docker-entrypoint.sh postgres &
until pg_isready -h 127.0.0.1; do sleep 0.1; done
psql -c 'create table t (n int)' -c "insert into t values ($(seq -s '),(' 999))"; ${script}`,
  );

/** The commands by the image that has their programs. */
export const commandsByImage = (size: number): Record<string, string[]> => ({
  "nicolaka/netshoot": [...shell(size), ...sed(size), ...awk(size), ...jq(size), ...bc(size), ...listsAndLinks(size)],
  redis: redis(size),
  mongo: mongo(),
  postgres: postgres(size),
});
