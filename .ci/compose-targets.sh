#!/usr/bin/env bash
# Runs a Compose file of docker/ as a user would. Needs `docker compose`, kubectl, curl and jq.
# usage: bash .ci/compose-targets.sh real-images|course
set -euxo pipefail
cd "$(dirname "$0")/.."
exec </dev/null
target=${1:?real-images or course}

# a project of its own, so that `down --volumes` cannot delete your data
compose() { docker compose -p "mockube-check-$target" -f "docker/compose.$target.yml" "$@"; }
KUBECONFIG=$(mktemp)
export KUBECONFIG
trap 'compose logs; compose down --volumes; rm -f "$KUBECONFIG"' EXIT

# Checks the history that the pod keeps on its volume. The request takes the pods' DNS and network.
expect_history() {
  kubectl wait --for=condition=Ready pod/diary-0 --timeout=120s
  [ "$(kubectl exec diary-0 -- wget -qO- http://diary:8080/history | xargs)" = "$1" ]
}

check_real_images() {
  compose exec mockube mockube kubeconfig >"$KUBECONFIG"
  docker build -t mockube-check-diary:1 - <<'END'
FROM busybox
USER 999
WORKDIR /data
CMD ["sh", "-c", "trap 'echo stopped >>history; exit' TERM; echo started >>history; httpd -f -p 8080 & wait"]
END
  docker save mockube-check-diary:1 | compose exec -T mockube podman load
  kubectl create -f - <<'END'
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: diary }
spec:
  selector: { matchLabels: { app: diary } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
  template:
    metadata: { labels: { app: diary } }
    spec:
      containers:
        - name: diary
          image: mockube-check-diary:1
          volumeMounts: [{ name: data, mountPath: /data }]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: diary }
spec: { selector: { app: diary }, ports: [{ port: 8080 }] }
END
  kubectl rollout status statefulset/diary --timeout=120s
  expect_history "started"

  compose down
  compose up --wait
  expect_history "started stopped started"

  compose kill
  compose up --wait
  expect_history "started stopped started started"
}

check_course() {
  local address=http://127.0.0.1:6482 link
  link=$(compose logs | grep -o "$address/.*")
  page() { curl -fsS -X "$1" -H "Authorization: Bearer ${link#*#}" "$address/$2"; }
  [ "$(curl -s -o /dev/null -w '%{http_code}' $address/course)" = 401 ]

  page POST 'course/start?lab=first-pod'
  # Types into the page's terminal.
  compose exec -T course node - "${link#*#}" <<'END'
const socket = new WebSocket("ws://127.0.0.1:6482/terminal", ["mockube", process.argv[2]]);
socket.onopen = () => socket.send(JSON.stringify({ keys: "kubectl run web --image=nginx; exit\r" }));
END
  page POST lab/check | jq -e '.missing == []'
  page POST lab/next

  compose kill
  compose up --wait --force-recreate
  page POST 'course/start?lab=first-pod'
  page GET lab | jq -e '.step == 1'
}

compose up --build --wait
"check_${target/-/_}"
echo "all checks passed"
