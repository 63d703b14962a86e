"""The variables by which programs find their cluster. ``cluster/identity/environment.ts`` has the same."""

from __future__ import annotations

from pathlib import Path

import pytest

FILES = ("KUBECONFIG", "KUBE_CONFIG_PATH")
# they come before KUBECONFIG, or stand in for it: in a pod, with Java, Helm and Terraform
ELSEWHERE = (
    "KUBERNETES_SERVICE_HOST",
    "KUBERNETES_SERVICE_PORT",
    "KUBERNETES_MASTER",
    "HELM_KUBEAPISERVER",
    "HELM_KUBECONTEXT",
    "KUBE_HOST",
    "KUBE_CTX",
    "KUBE_CONFIG_PATHS",
)

# Clients go on to another cluster where the file is missing. This one is there, and they show the name of its context.
NO_CLUSTER = str(Path(__file__).with_name("no-cluster.yaml"))


def lead(patch: pytest.MonkeyPatch, kubeconfig: str) -> None:
    """What is started from here on finds this cluster, and none that its caller uses."""
    for name in ELSEWHERE:
        patch.delenv(name, raising=False)
    for name in FILES:
        patch.setenv(name, kubeconfig)
