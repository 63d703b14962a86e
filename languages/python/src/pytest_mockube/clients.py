"""The defaults that the Python clients keep in their modules, and that ``KUBECONFIG`` no longer changes."""

import asyncio
import inspect
import sys
from concurrent.futures import ThreadPoolExecutor

_PACKAGES = ("kubernetes", "kubernetes.aio", "kubernetes_asyncio")


def set_default_location(kubeconfig: str) -> None:
    """The clients read KUBECONFIG only once, on import."""
    for package in _PACKAGES:
        for module in (f"{package}.config", f"{package}.config.kube_config"):
            if hasattr(sys.modules.get(module), "KUBE_CONFIG_DEFAULT_LOCATION"):
                setattr(sys.modules[module], "KUBE_CONFIG_DEFAULT_LOCATION", kubeconfig)


def replace_default_configuration(kubeconfig: str, unless_host: str | None = None) -> None:
    """``load_kube_config()`` also sets the configuration of all clients that are created later."""
    for package in _PACKAGES:
        configuration = getattr(sys.modules.get(f"{package}.client"), "Configuration", None)
        default, config = getattr(configuration, "_default", None), sys.modules.get(f"{package}.config")
        if default is None or config is None or (unless_host and default.host == unless_host):
            continue
        loading = config.load_kube_config(kubeconfig)
        if inspect.iscoroutine(loading):
            # This thread may have an event loop, which asyncio.run would replace.
            with ThreadPoolExecutor(1) as pool:
                pool.submit(asyncio.run, loading).result()
