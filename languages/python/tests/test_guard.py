"""The guards, for a user who has a cluster of their own and has configured nothing."""

import shutil
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

import pytest_mockube

# An application that reads ~/.kube/config on import, and keeps its connection open.
APP = """
import asyncio, base64, http.client, os, re, ssl

FILE = os.path.expanduser("~/.kube/config")
field = lambda name: re.search(f" {name}: (.*)", open(FILE).read())[1]
port = int(field("server").rpartition(":")[2])
context = ssl.create_default_context(cadata=base64.b64decode(field("certificate-authority-data")).decode())
connection = http.client.HTTPSConnection("localhost", port, context=context)
connection.connect()

def get(path):
    try:
        connection.request("GET", path, headers={"Authorization": "Bearer " + field("token")})
    except Exception:
        connection.close()
        raise
    return connection.getresponse().read()

async def get_async(path):
    reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=context)
    writer.write(f"GET {path} HTTP/1.1\\r\\nHost: 127.0.0.1:{port}\\r\\nAuthorization: Bearer {field('token')}\\r\\n\\r\\n".encode())
    return await reader.readline()
"""
IMPORTS = "import app, asyncio, multiprocessing, os, pytest, subprocess\nfrom pytest_mockube import MockubeError\n"


@pytest.fixture
def run(pytester, monkeypatch, cluster):
    """Runs these tests as a user whose own cluster is ``cluster``."""
    shutil.copy(cluster.kubeconfig, pytester.mkdir(".kube") / "config")
    pytester.makepyfile(app=APP, conftest="import app")

    def run(tests, *args):
        pytester.path.joinpath("test_app.py").write_text(IMPORTS + tests)
        with monkeypatch.context() as patch:
            patch.delenv("KUBECONFIG")
            patch.delenv("KUBE_CONFIG_PATH")
            patch.setenv("PYTHONPATH", str(Path(pytest_mockube.__file__).parent.parent))
            return pytester.run(sys.executable, "-m", "pytest", "-p", "pytest_mockube.plugin", *args)

    return run


def test_refuses_requests_of_an_early_client(run, cluster):
    tests = f"""
def refuse():
    with pytest.raises(MockubeError, match="own cluster, {cluster.url}.*mockube_redirect = true"):
        app.get("/api/v1/secrets")

refuse()

def test_with_a_cluster(cluster):
    refuse()
    assert app.get("/livez") == b"ok"

def test_without_one():
    refuse()
    with pytest.raises(MockubeError, match="own cluster"):
        asyncio.run(app.get_async("/apis/apps/v1/deployments"))

def test_in_a_forked_process():
    child = multiprocessing.get_context("fork").Process(target=refuse)
    child.start()
    child.join()
    assert child.exitcode == 0
    refuse()
"""
    run(tests).assert_outcomes(passed=3)
    assert [request for request in cluster.requests() if request["requestURI"] != "/livez"] == []


def test_guards_child_processes(run, cluster):
    tests = f"""
SCRIPT = 'echo "$KUBECONFIG"; test -d "$MOCKUBE_GUARD_FOLDER"'

def test_reduced_environment(cluster):
    env = {{name: os.environ[name] for name in ("HOME", "PATH")}}
    assert subprocess.check_output(SCRIPT, shell=True, env=env, text=True) == cluster.kubeconfig + "\\n"
    assert os.system(SCRIPT) == 0

def test_named_file():
    for call in (lambda: subprocess.run(["true", app.FILE]), lambda: os.system("true " + app.FILE)):
        with pytest.raises(MockubeError, match="your own kubeconfig.*{cluster.url}"):
            call()

def test_real_home():
    assert subprocess.check_output("echo $HOME", shell=True, text=True).strip() == os.environ["HOME"]

def test_a_child_without_the_guards():
    env = dict(os.environ, MOCKUBE_OWN_CLUSTER="allow", MOCKUBE_GUARD_FOLDER="/inherited")
    subprocess.run(["sh", "-c", 'test -z "$MOCKUBE_GUARD_FOLDER"', app.FILE], env=env, check=True)
"""
    run(tests).assert_outcomes(passed=4)


def test_says_where_it_has_saved_a_replaced_kubeconfig(run, pytester, cluster):
    tests = """
def test_replaces(cluster):
    subprocess.run("sh", input='cat "$KUBECONFIG" >~/.kube/config', text=True, check=True)
"""
    result = run(tests)
    [copy] = pytester.path.glob(".kube/config.*")
    assert copy.read_text() == Path(cluster.kubeconfig).read_text()
    assert f"Its old content is in {copy}" in result.stderr.str()


@pytest.mark.parametrize("choice", ["KUBECONFIG", "MOCKUBE_OWN_CLUSTER", "deselection"])
def test_lets_a_test_use_the_own_cluster_on_purpose(run, monkeypatch, cluster, choice):
    tests = f"""
def test_other(cluster): pass

def test_own(monkeypatch):
    if {choice == "KUBECONFIG"}:
        monkeypatch.setenv("KUBECONFIG", app.FILE)
    app.get("/api/v1/secrets")
    subprocess.run(["true", app.FILE], check=True)
"""
    if choice == "MOCKUBE_OWN_CLUSTER":
        monkeypatch.setenv(choice, "allow")
    assert run(tests, *(["-k", "test_own"] if choice == "deselection" else [])).ret == 0
    assert len(cluster.requests()) == 1


@pytest.mark.skipif(not find_spec("kubernetes"), reason="needs kubernetes")
@pytest.mark.parametrize("redirect", ["true", "false"])
def test_takes_back_the_default_client_of_asyncio(run, cluster, redirect):
    tests = """
from kubernetes.aio import client, config

async def create():
    async with client.ApiClient() as api:
        await client.CoreV1Api(api).create_namespace({"metadata": {"name": "shop"}})

def test_loads_by_name(cluster):
    asyncio.run(config.load_kube_config(app.FILE))
    with pytest.raises(Exception, match="refused a request to your own cluster"):
        asyncio.run(create())

def test_next(cluster):
    asyncio.run(create())
    cluster.get("namespace/shop")
"""
    run(tests, "-o", f"mockube_redirect={redirect}").assert_outcomes(passed=2)
    assert cluster.requests() == []
