# Python imports this at its start. It supplies a missing KUBECONFIG to the process and its children, and then makes way
# for the module of the same name that it hides. folder.ts puts HOME and KUBECONFIG before this text.
import os
import sys


def needs_kubeconfig(env):
    # A process with a HOME of its own, or with next to no environment, is part of a test about exactly that.
    has_users_home = env["HOME"] == HOME if "HOME" in env else "PATH" in env
    return has_users_home and not env.get("KUBECONFIG") and env.get("MOCKUBE_OWN_CLUSTER") != "allow"


def guard_children(subprocess):
    import functools

    init = subprocess.Popen.__init__

    @functools.wraps(init)
    def guarded_init(self, *args, **kwargs):
        given = kwargs.get("env")
        if given is None:
            given = os.environ
        # Names and values can be bytes, as in os.environb.
        env = {os.fsdecode(name): os.fsdecode(value) for name, value in given.items()}
        # The eleventh positional argument is env.
        if len(args) < 11 and needs_kubeconfig(env):
            # For SHLVL, see environment.ts.
            env.setdefault("SHLVL", "1")
            kwargs["env"] = dict(env, KUBECONFIG=os.environ.get("KUBECONFIG") or KUBECONFIG)
        init(self, *args, **kwargs)

    subprocess.Popen.__init__ = guarded_init


class SubprocessFinder:
    """Waits until the program imports subprocess, because that takes as long as the start of Python."""

    def find_spec(self, name, path=None, target=None):
        if name != "subprocess":
            return None
        from importlib.machinery import PathFinder, SourceFileLoader

        class Loader(SourceFileLoader):
            def exec_module(self, module):
                SourceFileLoader.exec_module(self, module)
                if hasattr(module, "Popen"):
                    guard_children(module)

        spec = PathFinder.find_spec(name)
        if spec and type(spec.loader) is SourceFileLoader:
            spec.loader = Loader(name, spec.origin)
            return spec
        return None


if sys.version_info[0] >= 3 and os.environ.get("MOCKUBE_OWN_CLUSTER") != "allow":
    if needs_kubeconfig(os.environ):
        os.environ["KUBECONFIG"] = KUBECONFIG
    if "subprocess" in sys.modules:
        guard_children(sys.modules["subprocess"])
    else:
        sys.meta_path.insert(0, SubprocessFinder())

sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
# If there is no other module, site.py ignores the error of this import.
this = sys.modules.pop(__name__)
import sitecustomize
