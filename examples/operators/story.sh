#!/usr/bin/env bash
# story.sh typescript|python: runs the operator, and takes a Website from creation to deletion.
set -euo pipefail
cd "$(dirname "$0")"

case "${1:-typescript}" in
  typescript) operator() { node website.ts; } ;;
  python)
    command -v kopf > /dev/null || { echo "kopf is missing: pip install -r examples/operators/requirements.txt" >&2 && exit 1; }
    operator() { kopf run --quiet --all-namespaces website.py; }
    ;;
  *) echo "usage: story.sh typescript|python" >&2 && exit 2 ;;
esac

kubectl apply -f definition.yaml
kubectl wait --for=condition=Established crd/websites.example.com --timeout=60s
set -m # so that the operator can be ended with all that it has started
operator > /dev/null &
disown
trap 'kill -- -$! || true; kubectl delete -f definition.yaml' EXIT

kubectl apply -f website.yaml
kubectl wait --for=jsonpath='{.status.ready}'=2 website/shop --timeout=60s
kubectl get websites
kubectl scale website/shop --replicas=1 || true
kubectl scale website/shop --replicas=3
kubectl wait --for=jsonpath='{.status.ready}'=3 website/shop --timeout=60s
kubectl delete website/shop
kubectl wait --for=delete deployment/shop --timeout=60s
