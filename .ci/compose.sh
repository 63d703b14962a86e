#!/usr/bin/env bash
# Runs docker-compose.yml and examples/compose as a user would. Needs `docker compose`, kubectl and dig.
# usage: bash .ci/compose.sh [--no-build]    (--no-build uses the existing image mockube-check-mockube)
# Checks the example, the health check, a StatefulSet, DNS over UDP and TCP, and that the state survives `restart`, `down`
# and `kill`. `bash .ci/release compose` runs it without an installed Docker, and pulls no image.
set -euo pipefail
cd "$(dirname "$0")/.."
exec </dev/null
case "$*" in
  "") build=yes ;;
  --no-build) build= ;;
  *) echo "usage: $0 [--no-build]" >&2 && exit 2 ;;
esac

# a project of its own, so that `down --volumes` cannot delete your cluster
export COMPOSE_PROJECT_NAME=mockube-check
KUBECONFIG=$(mktemp)
export KUBECONFIG

finish() {
  local status=$?
  if ((status != 0)); then docker compose logs || true; fi
  docker compose down --volumes
  rm -f "$KUBECONFIG"
  if ((status == 0)); then echo "all checks passed"; fi
}
trap finish EXIT

# expect WANTED COMMAND…: fails unless the command succeeds and prints WANTED
expect() {
  local wanted=$1 actual
  shift
  if actual=$("$@") && [[ -n $actual && $actual == "$wanted" ]]; then echo "ok: $*"; else
    echo "FAILED: $* printed '$actual' instead of '$wanted'" >&2
    return 1
  fi
}

identities() { kubectl get statefulsets,pods,persistentvolumeclaims -o jsonpath='{.items[*].metadata.uid}'; }

check_cluster() {
  expect healthy docker compose ps --format '{{.Health}}'
  kubectl rollout status statefulset/web --timeout=120s
  local address
  address=$(kubectl get pod web-0 -o jsonpath='{.status.podIP}')
  for transport in +notcp +tcp; do
    expect "$address" dig @127.0.0.1 -p 10053 +short "$transport" web-0.nginx.default.svc.cluster.local
  done
}

# The first start's kubeconfig must still work, and find the same objects and the file in the pod's volume.
check_resumed() {
  docker compose up --wait
  check_cluster
  expect "$created" identities
  expect kept kubectl exec web-0 -- cat /usr/share/nginx/html/index.html
}

echo "==> the first start"
docker compose up ${build:+--build} --wait
# npm leaves out an optional package that it cannot install, and mockube would then use Node's SQLite
expect 42 docker compose exec mockube node -p 'require("better-sqlite3")().prepare("select 42").pluck().get().toString()'
docker compose exec mockube mockube kubeconfig >"$KUBECONFIG"
kubectl apply -f examples/statefulset/web.yaml
check_cluster
kubectl exec web-0 -- sh -c 'echo kept > /usr/share/nginx/html/index.html'
created=$(identities)

echo "==> restart"
docker compose restart
check_resumed

echo "==> down, then up"
docker compose stop
# 137 would mean that Docker had to kill it
expect 0 docker compose ps --all --format '{{.ExitCode}}'
docker compose down
check_resumed

echo "==> kill, then up"
docker compose kill
check_resumed
docker compose down --volumes

echo "==> the example with a second service"
cd examples/compose
docker compose run ${build:+--build} --rm tests
docker compose exec mockube mockube status
