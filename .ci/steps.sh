# What .ci/run and .ci/release share. Each lists its steps in STEPS, defines a function step_NAME for each, and calls
# `prepare`, `run_step tools`, `steps` and `finish`. A failed step does not stop the others.
# shellcheck shell=bash
set -uo pipefail
exec </dev/null
# system packages are installed on a CI machine only, never on a contributor's
may_install_packages=${CI:-}
export CI=true NO_COLOR=1
# the packages that are installed here must not write to the home folder
export MOCKUBE_CODE_CACHE=off

# packages that the machine has are not asked for again
export npm_config_prefer_offline=true
# no step reads the audit, for which each installation would wait
export npm_config_audit=false
# kubectl runs thousands of times, and would spend a quarter of its short life on garbage collection
export GOGC=400

checkout=$PWD
scratch=$(mktemp -d) || exit
# some tests run programs as another user
chmod a+x "$scratch"
trap 'rm -rf "$scratch"' EXIT
# Files instead of variables, because steps run in subshells.
results=$scratch/results test_counts=$scratch/test-counts
touch "$results" "$test_counts"
# Vitest appends each test file's duration to this list, also when it runs as another user.
durations=$scratch/durations kept_durations=${MOCKUBE_TEST_DURATIONS:-}
touch "$durations" && chmod a+w "$durations"
export MOCKUBE_TEST_DURATIONS=$durations

# Everything runs with npm 12, except the steps that call use_new_users_clone.
own_path=$PATH
ci_path=$scratch/npm-12/bin:$PATH:$scratch/servers/bin:$scratch/databases/bin

# run_step NAME: runs step_NAME in a subshell, and says how it went and how long it took
run_step() {
  local from=$SECONDS result=ok TIMEFORMAT='%0U + %0S'
  echo "==> $1"
  { time ("step_${1//-/_}" 2>&3 3>&-); } 3>&2 2>"$scratch/cpu-$1" || result=FAILED
  echo "<== $1: $result ($((SECONDS - from)) s)"
  printf '%-18s %-6s %5d s %5d s of CPU\n' "$1" $result $((SECONDS - from)) $(($(tail -1 "$scratch/cpu-$1"))) >>"$results"
  [ $result = ok ]
}

# steps NAME…: runs those that are selected
steps() {
  local name
  for name; do [[ " $selected " != *" $name "* ]] || run_step "$name"; done
}

# in_background COMMAND…: runs it alongside what follows, until `join_background` prints its output.
# A selection of steps runs in turn, because two of them could otherwise install at once.
in_background() {
  if [ "$selected" = "$STEPS" ]; then "$@" >"$scratch/background" 2>&1 & else "$@"; fi
}
join_background() { wait && { [ ! -f "$scratch/background" ] || cat "$scratch/background"; }; }

# prepare [NAME…]: selects these steps, or all, and provides npm 12
prepare() {
  local name
  for name; do
    [[ " $STEPS " == *" $name "* ]] || { printf 'usage: bash %s [STEP...]\nsteps: %s\n' "$0" "$STEPS" >&2; exit 2; }
  done
  selected=${*:-$STEPS}
  [ -z "$(git status --porcelain)" ] || echo "Your uncommitted changes are not tested." >&2
  run_step npm || finish
  export PATH=$ci_path
}

# Prints the costliest test files, and keeps the whole list in the file that the caller's MOCKUBE_TEST_DURATIONS names.
report_durations() {
  [ -s "$durations" ] || return 0
  LC_ALL=C sort -rn -k2 -o "$durations" "$durations"
  echo && echo "The costliest test files, with their duration and CPU time in seconds:" && head -n 20 "$durations"
  [ -z "$kept_durations" ] || cp "$durations" "$kept_durations"
}

# The last line, "N passed, N failed", counts both tests and steps.
finish() {
  local ok failures
  ok=$(grep -c ' ok ' "$results") failures=$(grep -c ' FAILED ' "$results")
  report_durations
  echo && cat "$results"
  echo "steps: $ok ok, $failures failed, in $SECONDS s"
  awk -v passed="$ok" -v failed="$failures" '{ passed += $1; failed += $2 } END { print passed " passed, " failed " failed" }' "$test_counts"
  exit $((failures > 0))
}

# install_missing PROGRAM:PACKAGE…
install_missing() {
  local pair packages=() as_root=(env DEBIAN_FRONTEND=noninteractive)
  ((EUID == 0)) || as_root=(sudo -n "${as_root[@]}")
  for pair; do command -v "${pair%:*}" >/dev/null || packages+=("${pair#*:}"); done
  if [ -n "$may_install_packages" ] && ((${#packages[@]} > 0)) && command -v apt-get >/dev/null; then
    "${as_root[@]}" apt-get update -qq && "${as_root[@]}" apt-get install -y -qq "${packages[@]}" >/dev/null
  fi
}

# Debian has no Helm or PowerShell, and its packages would start both servers, so missing programs come from conda-forge.
install_servers() {
  local packages=()
  command -v redis-server >/dev/null || packages+=(redis-server)
  command -v postgres >/dev/null || packages+=(postgresql)
  command -v helm >/dev/null || packages+=(kubernetes-helm)
  command -v pwsh >/dev/null || packages+=(powershell)
  ((${#packages[@]} == 0)) || micromamba create -y -q -p "$scratch/servers" -c conda-forge "${packages[@]}" || return
  # These have a folder of their own, because Valkey has programs with the names of Redis's.
  packages=()
  command -v valkey-server >/dev/null || packages+=(valkey-server)
  command -v mongod >/dev/null || packages+=(mongodb)
  mysqld --version 2>/dev/null | grep -qv MariaDB || packages+=(mysql-server mysql-client)
  ((${#packages[@]} == 0)) || micromamba create -y -q -p "$scratch/databases" -c conda-forge "${packages[@]}"
}

step_tools() {
  local missing=0
  # the tour queries DNS with dig, the page is tested in Chromium, and a lab's shell with zsh and fish
  install_missing dig:bind9-dnsutils chromium:chromium zsh:zsh fish:fish shellcheck:shellcheck
  # examples/real-servers runs these on the pods' network
  install_missing ip:iproute2
  # unlike mariadb-server, these packages start no server
  install_missing mariadb-install-db:mariadb-server-core mariadb:mariadb-client-core
  install_missing podman:podman runc:runc newuidmap:uidmap nft:nftables
  install_servers || missing=1
  # optional: it gives the standalone packages a root folder without Node
  install_missing bwrap:bubblewrap
  # optional: it needs less CPU time than the full browser
  install_missing chromium-headless-shell:chromium-headless-shell
  for tool in node npm git kubectl dig curl chromium openssl zsh fish; do command -v "$tool" >/dev/null || { echo "$tool: not found"; missing=1; }; done
  return $missing
}

step_npm() {
  PATH=$ci_path
  node --version || return 1
  npm install --global --prefix "$scratch/npm-12" npm@12 && hash -r && npm --version | grep '^12\.'
}

# enter_clone FOLDER: changes to a clone of the last commit, which the first call makes. It shares no file with the
# checkout, because it may get another owner.
enter_clone() {
  { [ -d "$scratch/$1" ] || git clone -q --no-hardlinks "$checkout" "$scratch/$1"; } && cd "$scratch/$1" || return 1
}

# A second clone, in a path with a space, and with the npm that comes with Node.
use_new_users_clone() { PATH=$own_path && enter_clone "with space/mockube"; }

# ensure_installed [WRAPPER…]: installs and builds, unless an earlier step has
# shellcheck disable=SC2120
ensure_installed() { [[ -d node_modules && -x dist/cli/main.js ]] || "$@" npm ci; }
use_installed_clone() { enter_clone mockube && ensure_installed; }

# Like use_installed_clone, but also packs the release into $packages, unless an earlier step has.
# test/packaging/install.system.test.ts expects this URL.
packages=$scratch/packages
use_packages() {
  use_installed_clone && export MOCKUBE_TEST_PACKAGES=$packages && { [ -f "$packages/SHA256SUMS" ] ||
    node scripts/release.mjs --dist dist --out "$packages" --repository https://git.example.com/shop/mockube >/dev/null; }
}

# readme_block MARK: the lines of the README's block that is marked ```MARK
readme_block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/p" README.md | sed '1d;$d'; }

# readme NAME: the commands of the README's block that is marked ```sh NAME, joined with &&
readme() {
  readme_block "sh $1" | sed '$!s/$/ \&\&/' | grep . || { echo "README.md has no block marked sh $1" >&2; return 1; }
}

# logged COMMAND…: also writes the output to the file $log
logged() {
  log=$(mktemp "$scratch/log.XXXXXX")
  "$@" 2>&1 | tee "$log"
}

# counted WORD: how many tests of the last run have passed, or failed
counted() { { echo 0 && sed -n "s/^ *Tests .*[^0-9]\([0-9][0-9]*\) $1.*/\1/p" "$log"; } | tail -1; }

# tests_may_skip COMMAND [WRAPPER…]
tests_may_skip() {
  local code
  echo "\$ $1"
  logged "${@:2}" bash -c "$1"
  code=$?
  echo "$(counted passed) $(counted failed)" >>"$test_counts"
  [ $code = 0 ] || return 1
  grep -Eq '^ *Tests .*[0-9]+ passed' "$log" || { echo "no test has run"; return 1; }
}

# tests COMMAND [WRAPPER…]
tests() {
  tests_may_skip "$@" || return 1
  if grep -Eq '^ *(Tests|Test Files) .*(skipped|todo)' "$log"; then echo "skipped tests count as failed here"; return 1; fi
}

# image_tests FILTER [ARGUMENT OF build.sh…]: runs these tests of real images, with a private store and no network
image_tests() {
  local as_root=()
  ((EUID == 0)) || as_root=(sudo -nE env "PATH=$PATH")
  # outdated lists name versions that are gone
  [ -z "$may_install_packages" ] || "${as_root[@]}" apt-get update -qq
  bash scripts/real-images/build.sh "$scratch/images" "${@:2}" &&
    tests "npx vitest run --project images $1" "${as_root[@]}" bash scripts/real-images/isolate.sh "$scratch/images"
}

# languages NAME…: runs these targets of scripts/languages.mjs with their libraries
languages() {
  logged node scripts/languages.mjs --download "$@" || return 1
  if grep -q ': NOT RUN' "$log"; then echo "skipped projects count as failed here"; return 1; fi
}
