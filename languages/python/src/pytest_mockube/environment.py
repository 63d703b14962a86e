"""The environment variables that select a cluster. Keep in sync with ``client/kubeconfig/variables.ts``."""

import os
from pathlib import Path

import pytest

FILES = ("KUBECONFIG", "KUBE_CONFIG_PATH")
# These override or replace KUBECONFIG in pods, Java clients, Helm, Ansible and Terraform.
ELSEWHERE = (
    "KUBERNETES_SERVICE_HOST",
    "KUBERNETES_SERVICE_PORT",
    "KUBERNETES_MASTER",
    "HELM_KUBEAPISERVER",
    "HELM_KUBECONTEXT",
    "HELM_KUBETOKEN",
    "HELM_KUBECAFILE",
    "HELM_KUBEASUSER",
    "HELM_KUBEASGROUPS",
    "HELM_KUBEINSECURE_SKIP_TLS_VERIFY",
    "HELM_KUBETLS_SERVER_NAME",
    "HELM_DRIVER_SQL_CONNECTION_STRING",
    "K8S_AUTH_KUBECONFIG",
    "K8S_AUTH_CONTEXT",
    "K8S_AUTH_HOST",
    "K8S_AUTH_SERVER",
    "K8S_AUTH_API_KEY",
    "K8S_AUTH_TOKEN",
    "K8S_AUTH_USERNAME",
    "K8S_AUTH_PASSWORD",
    "K8S_AUTH_CERT_FILE",
    "K8S_AUTH_CLIENT_CERT",
    "K8S_AUTH_KEY_FILE",
    "K8S_AUTH_CLIENT_KEY",
    "K8S_AUTH_SSL_CA_CERT",
    "K8S_AUTH_CA_CERT",
    "K8S_AUTH_VERIFY_SSL",
    "K8S_AUTH_VALIDATE_CERTS",
    "K8S_AUTH_IMPERSONATE_USER",
    "K8S_AUTH_IMPERSONATE_GROUPS",
    "K8S_AUTH_PROXY",
    "K8S_AUTH_NO_PROXY",
    "K8S_AUTH_PROXY_HEADERS_BASIC_AUTH",
    "K8S_AUTH_PROXY_HEADERS_PROXY_BASIC_AUTH",
    "K8S_AUTH_PROXY_HEADERS_USER_AGENT",
    "K8S_AUTH_PERSIST_CONFIG",
    "K8S_AUTH_EXTRA_ARGS",
    "KUBE_CONFIG",
    "KUBE_CONFIG_PATHS",
    "KUBE_LOAD_CONFIG_FILE",
    "KUBE_IN_CLUSTER_CONFIG",
    "KUBE_CTX",
    "KUBE_CTX_AUTH_INFO",
    "KUBE_CTX_CLUSTER",
    "KUBE_HOST",
    "KUBE_TOKEN",
    "KUBE_USER",
    "KUBE_USERNAME",
    "KUBE_PASSWORD",
    "KUBE_CLIENT_CERT_DATA",
    "KUBE_CLIENT_KEY_DATA",
    "KUBE_CLUSTER_CA_CERT_DATA",
    "KUBE_INSECURE",
    "KUBE_TLS_SERVER_NAME",
    "KUBE_PROXY_URL",
)

# Clients fall back to another cluster if the kubeconfig is missing. This file exists, so they fail and print the name
# of its context.
NO_CLUSTER = str(Path(__file__).with_name("no-cluster.yaml"))


def lead(patch: pytest.MonkeyPatch, kubeconfig: str) -> None:
    """Point the environment at this kubeconfig, so that subprocesses cannot reach the user's own cluster."""
    for name in ELSEWHERE:
        patch.delenv(name, raising=False)
    # Without its connection string, this driver would use PostgreSQL's default server. The others store in the cluster.
    if os.environ.get("HELM_DRIVER") == "sql":
        patch.delenv("HELM_DRIVER")
    for name in FILES:
        patch.setenv(name, kubeconfig)
    _bypass_proxy(patch)


def _bypass_proxy(patch: pytest.MonkeyPatch) -> None:
    """Exempt the cluster's address from a proxy. Go's clients never proxy it, but Python's do."""
    if not any(os.environ.get(name) or os.environ.get(name.lower()) for name in ("HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY")):
        return
    # Programs differ in which spelling they prefer, and fall back to the other.
    for name in ("NO_PROXY", "no_proxy"):
        hosts = os.environ.get(name) or os.environ.get(name.swapcase()) or ""
        is_exempt = hosts == "*" or "127.0.0.1" in hosts.replace(",", " ").split()
        patch.setenv(name, hosts if is_exempt else f"{hosts},127.0.0.1".lstrip(","))
