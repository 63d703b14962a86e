"""The hooks and fixtures that exist only with ``mockube_redirect``. The fixtures run before the user's fixtures of the same scope."""

import os
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from .clients import replace_default_configuration
from .redirect import NO_FIXTURE, Redirect, serving

REDIRECT = pytest.StashKey[Redirect]()


def uses_clusters(session: pytest.Session) -> bool:
    return any("mockube_server" in getattr(item, "fixturenames", ()) for item in session.items)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Iterator[None]:
    """Let shared fixtures write to the base cluster. pytest also runs ``setup_module`` and ``setUpClass`` as such."""
    if request.scope == "function" or str(request.fixturename).startswith("_mockube_"):
        yield
        return
    redirect = request.config.stash[REDIRECT]
    # No hook precedes a teardown. The code after a fixture's ``yield`` is a finalizer, and a factory may add more later.
    add_finalizer = request.addfinalizer
    setattr(request, "addfinalizer", lambda finalizer: add_finalizer(redirect.allowing_writes()(finalizer)))
    with redirect.allowing_writes():
        yield


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Iterator[None]:
    """Another plugin's kind of test may have no fixtures, and then uses the base cluster."""
    with item.config.stash[REDIRECT].allowing_writes():
        yield


@pytest.hookimpl(hookwrapper=True)
def pytest_exception_interact(node: pytest.Item | pytest.Collector) -> Iterator[None]:
    """With ``--pdb``, the prompt for a failed shared fixture opens between tests."""
    with node.config.stash[REDIRECT].allowing_writes():
        yield


@pytest.fixture(scope="session", autouse=True)
def _mockube_session(request: pytest.FixtureRequest) -> None:
    if uses_clusters(request.session):
        request.getfixturevalue("_mockube_base")


@pytest.fixture(autouse=True)
def _mockube_test(request: pytest.FixtureRequest) -> Iterator[None]:
    redirect = request.config.stash[REDIRECT]
    # An earlier test may have removed the variable, and clients would then read ~/.kube/config.
    if not os.environ.get("KUBECONFIG"):
        os.environ["KUBECONFIG"] = redirect.kubeconfig
    replace_default_configuration(redirect.kubeconfig, redirect.url)
    with ExitStack() as stack:
        # Shared fixtures may run before the next test.
        stack.callback(replace_default_configuration, redirect.kubeconfig, redirect.url)
        if {"cluster", "mockube_server"} <= {*request.fixturenames}:
            request.getfixturevalue("cluster")
        elif "mockube_server" in request.fixturenames:
            stack.enter_context(redirect.scope(serving(request.getfixturevalue("mockube_server")), request.node))
        else:
            stack.enter_context(redirect.scope(NO_FIXTURE, request.node))
        yield
