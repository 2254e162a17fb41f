"""Finds a plugin's code, imports it, and finds the module class in it."""

from __future__ import annotations

import importlib.machinery
import importlib.util
import logging
import os
import sys

from . import bindings, bytecode, children, scope
from .databases import MARK
from .errors import HostError, ProtocolFailure, describe, extension_hint
from .import_paths import CephFiles, ceph_directory, find_ceph_imports, forget_imports, keep_forking, read_pth_files
from .own_files import OwnFiles

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, ModuleType, TracebackType
    from typing import Any, Dict, List, Mapping, Optional, Tuple


_DATABASE = MARK.encode()


class _EmptyInit(importlib.machinery.SourceFileLoader):
    """Makes a folder a regular package without running an `__init__.py`. `pkgutil` finds no data in a namespace package."""

    def get_code(self, fullname: str) -> "CodeType":
        return compile("", self.path, "exec")


class Plugin:
    """A plugin folder: where its code is and under which name it is imported.

    A folder with `__init__.py` is a package, found beside its siblings as in ceph-mgr. Any other becomes one of the
    module's name, so that both `import table` and `from .table import …` find the file beside module.py.
    """

    def __init__(self, name: str, path: str, entry: "Optional[str]" = None, environment: "Mapping[str, str]" = os.environ):
        self.name = name
        self.path = os.path.abspath(path)
        self._package = name
        self._for_ceph_mgr = False
        self._for_children: "Optional[Dict[str, Any]]" = None
        self._bindings = environment.get(bindings.VARIABLE)
        self._binding_users: "Optional[Dict[str, bytes]]" = None  # While it loads, the sources that mention a binding.
        self._opens_databases = False
        # Ceph's modules use the bytecode that was installed with them, as in ceph-mgr.
        self._is_of_ceph = os.path.dirname(self.path) == environment.get("MGRP_CEPH_MODULES")
        cache = environment.get(bytecode.CACHE_VARIABLE)
        self.sources = bytecode.SourceFiles(cache, None if self._is_of_ceph else self.path, self._on_read)
        self._ceph_imports: "List[str]" = []  # Those that have selected Ceph's mgr_module.
        self._copied_from: "Optional[str]" = None  # Ceph's directory, if that has the original of this module.
        self._ceph_files: "Optional[CephFiles]" = None
        self._is_imported = False
        init = os.path.join(self.path, "__init__.py")
        self.is_package = os.path.exists(init) and entry in (None, "__init__.py", "module.py")
        if self.is_package:
            self._main: "Optional[str]" = None
            return
        self._main = entry or "module.py"
        if not os.path.exists(os.path.join(self.path, self._main)):
            raise ProtocolFailure("there is no %s in %s; a Python plugin has a module.py (or `entry` in plugin.json)"
                                  % (self._main, self.path), errno=-2)

    def put_on_path(self, sdk: str, for_ceph_mgr: bool) -> None:
        """A package's parent folder comes first, as in ceph-mgr. The SDK and the plugin's own folder come after the libraries."""
        front = [os.path.dirname(self.path)] if self.is_package else []
        back = [sdk, self.path]
        self._sdk = sdk
        self._for_ceph_mgr = for_ceph_mgr
        if not self._is_of_ceph:
            self._for_children = {"location": [self.name, self.path, self._main], "for_ceph_mgr": for_ceph_mgr}
        installed = [path for path in sys.path if path.endswith("-packages")]
        self.sources.install([self.path, sdk, _HERE, *installed])
        self.own_files = OwnFiles(self.path, self.name)
        self.own_files.install(front)

        def arrange() -> None:
            sys.path[:] = front + [p for p in sys.path if p not in front and p not in back] + back

        libraries = os.path.join(self.path, "site-packages")  # what `module pack` has brought
        if os.path.isdir(libraries):
            front.append(libraries)
            arrange()  # a .pth file may import from there
            front += read_pth_files(libraries)
        arrange()
        ceph = ceph_directory()
        if ceph is not None and ceph != os.path.dirname(self.path):
            self._ceph_imports, utilities = find_ceph_imports(self.path, ceph)
            if not self._ceph_imports and for_ceph_mgr:
                self._ceph_imports = utilities
            if for_ceph_mgr:
                finders: "List[Any]" = sys.meta_path
                self._ceph_files = CephFiles(ceph, self.name)
                finders.append(self._ceph_files)
                if self.is_package and not self._has_own_base() and os.path.exists(os.path.join(ceph, self.name, "module.py")):
                    self._copied_from = ceph
                    front.append(ceph)
            if self._ceph_imports and not self._copied_from:  # they need Ceph's own mgr_module
                back.insert(0, ceph)
            if self._ceph_imports or self._copied_from:
                sys.modules.pop("mgr_module", None)
        if self._bindings != bindings.REQUIRED or self._ceph_imports or self._has_own_base():  # Ceph's mgr_module imports them.
            back.insert(-1, bindings.STAND_INS)
        arrange()
        keep_forking()
        for folder in front:
            sys.path_importer_cache.pop(folder, None)

    @staticmethod
    def join_parent(sdk: str) -> None:
        """In a child of the module's process, set up the same imports. The module's code runs only if the child imports it."""
        shared = children.read_shared()
        plugin = Plugin(*shared["location"])
        plugin.put_on_path(sdk, shared["for_ceph_mgr"])
        plugin._package = plugin.own_files.package = shared["package"]
        finders: "List[Any]" = sys.meta_path
        finders.insert(0, plugin)

    def find_spec(self, name: str, path: object = None, target: object = None) -> "Optional[importlib.machinery.ModuleSpec]":
        """The plugin's package. Python could not find it, because its name need not be that of its folder."""
        if name != self._package:
            return None
        init = os.path.join(self.path, "__init__.py")
        loader = self.sources.create_loader(name, init) if self.is_package else _EmptyInit(name, init)
        return importlib.util.spec_from_file_location(name, init, loader=loader, submodule_search_locations=[self.path])

    def _on_read(self, file: str, data: bytes) -> None:
        if not file.startswith(self.path + os.sep):
            return
        self._opens_databases = self._opens_databases or _DATABASE in data
        is_library = file.startswith(os.path.join(self.path, "site-packages", ""))
        if self._binding_users is not None and not is_library and not file.endswith(".pyc") and bindings.are_mentioned(data):
            self._binding_users[file] = data

    def load(self) -> "Tuple[ModuleType, Optional[ModuleType]]":
        """Import the plugin: its package, and the submodule that has its code."""
        self._binding_users = None if self._for_ceph_mgr else {}
        loaded = self._load_with_fitting_base()
        sources, self._binding_users = list((self._binding_users or {}).values()), None
        if missing := bindings.find_missing(self.path, sources, has_capability=self._bindings is not None):
            from .import_hints import explain_bindings
            if self._bindings == bindings.REQUIRED:
                raise ProtocolFailure(explain_bindings(missing), errno=-2)
            scope.current().load_notes = ("the code that uses Ceph's bindings cannot run here, because " + explain_bindings(missing),)
        return loaded

    def _load_with_fitting_base(self) -> "Tuple[ModuleType, Optional[ModuleType]]":
        if self._copied_from and (loaded := self._load_copy(self._copied_from)):
            return loaded
        try:
            return self._load_files()
        except Exception:
            if self._ceph_files is None or not self._ceph_files.modules or self._ceph_imports or self._has_own_base():
                raise
        # A file below the top level has imported one of Ceph's modules, which needs Ceph's mgr_module.
        self._ceph_imports = ["import " + name for name in self._ceph_files.modules]
        forget_imports(self._ceph_files.directory, self.path)
        for name in self.own_files.package, "mgr_module", "mgr_util", "object_format":
            sys.modules.pop(name, None)
        sys.path.insert(sys.path.index(self._sdk), self._ceph_files.directory)
        return self._load_files()

    def _load_files(self) -> "Tuple[ModuleType, Optional[ModuleType]]":
        if self._ceph_imports or self._has_own_base():
            from .ceph_names import add_shared_registry
            add_shared_registry(importlib.import_module("mgr_module"))
        if self.is_package:
            return self._import_package()
        assert self._main is not None
        if self.name in sys.modules or importlib.util.find_spec(self.name) is not None:
            self._package = "plugin_" + self.name  # the standard library or an installed package has that name
        else:
            self._package = self.name
        self.own_files.package = self._package
        package = self._import_package()[0]
        stem = os.path.splitext(os.path.basename(self._main))[0]
        name, file = "%s.%s" % (self._package, stem), os.path.join(self.path, self._main)
        main = self._import(importlib.util.spec_from_file_location(name, file, loader=self.sources.create_loader(name, file)))
        setattr(package, stem, main)
        return main, main

    def _has_own_base(self) -> bool:
        return self.is_package and os.path.exists(os.path.join(os.path.dirname(self.path), "mgr_module.py"))

    def _import_package(self) -> "Tuple[ModuleType, Optional[ModuleType]]":
        if self._for_children is not None:
            children.share_imports(package=self._package, **self._for_children)
        package = self._import(self.find_spec(self._package))
        return package, sys.modules.get(self._package + ".module")

    def _load_copy(self, ceph: str) -> "Optional[Tuple[ModuleType, Optional[ModuleType]]]":
        """Import a copy of one of Ceph's modules as the original is imported. Returns None if it is from another release."""
        from .ceph_libraries import prefer_standard_distutils
        from .ceph_names import add_release_methods, add_shared_registry
        prefer_standard_distutils()
        if self._ceph_imports:  # It gets Ceph's mgr_module whatever its release.
            add_release_methods(importlib.import_module("mgr_module"))
            return None
        try:
            base = importlib.import_module("mgr_module")
            loaded = self._import_package()
            needs_registry = hasattr(base, "CLICommandBase") and not hasattr(base, "CLICommand")
            if needs_registry and not hasattr(self.find_class(loaded, None), "CLICommand"):
                raise TypeError("its class has no command registry")
        except Exception as e:
            if isinstance(e, (NameError, SyntaxError)) and self._where(e):
                raise  # It is a mistake in the copy, which another error of the second attempt could hide.
            logging.getLogger(self.name).info("using the SDK's mgr_module, because the module does not load with Ceph's: %s", e)
            forget_imports(ceph, self.path)
            sys.path.remove(ceph)
            return None
        add_shared_registry(base)
        add_release_methods(base)
        return loaded

    @staticmethod
    def _import(spec: "Optional[importlib.machinery.ModuleSpec]") -> "ModuleType":
        assert spec is not None and spec.loader is not None
        module = importlib.util.module_from_spec(spec)
        sys.modules[spec.name] = module
        spec.loader.exec_module(module)
        return module

    def opens_databases(self) -> bool:
        """Whether its own code, as far as it is loaded, opens a database in the cluster."""
        return self._opens_databases

    # -- the class

    def find_class(self, loaded: "Tuple[ModuleType, Optional[ModuleType]]", wanted: "Optional[str]") -> "Any":
        self._is_imported = True
        modules = [module for module in loaded if module is not None]
        if wanted:
            for module in modules:
                if isinstance(getattr(module, wanted, None), type):
                    return getattr(module, wanted)
            raise ProtocolFailure("there is no class %s in %s" % (wanted, self.path), errno=-22)
        for module in modules:
            found = getattr(module, "Module", None)
            if isinstance(found, type):
                return found
        from ceph_module import BaseMgrModule
        for module in modules:
            for found in vars(module).values():
                if isinstance(found, type) and issubclass(found, BaseMgrModule) and self._own(found):
                    return found
        raise ProtocolFailure("no module class in %s; write: class Module(MgrModule): …" % self.path, errno=-22)

    def find_standby_class(self, loaded: "Tuple[ModuleType, Optional[ModuleType]]") -> "Any":
        from ceph_module import BaseMgrStandbyModule
        for module in filter(None, loaded):
            for found in vars(module).values():
                if isinstance(found, type) and issubclass(found, BaseMgrStandbyModule) and self._own(found):
                    return found
        raise ProtocolFailure("no standby class in %s; write: class StandbyModule(MgrStandbyModule): …" % self.path, errno=-22)

    def _own(self, cls: type) -> bool:
        file = getattr(sys.modules.get(cls.__module__), "__file__", None)
        return bool(file) and os.path.abspath(file).startswith(self.path + os.sep)

    # -- what went wrong

    def load_failure(self, e: BaseException) -> ProtocolFailure:
        """A failed import or constructor as an error that names the file and line to look at."""
        data: "Dict[str, Any]" = {"errno": -22, "traceback": trimmed_traceback(e)}
        where = self._where(e)
        if where is not None:
            data["file"], data["line"] = where
        message = "%s: %s" % (type(e).__name__, e)
        hint = extension_hint(e)
        if hint:
            message = "%s: %s" % (type(e).__name__, hint)
        elif isinstance(e, ModuleNotFoundError) and e.name:
            data["errno"] = -2
            package = e.name.partition(".")[0]
            if getattr(sys.modules.get(package), "__file__", None) == os.path.join(self.path, package + ".py"):
                message += "; if the plugin's %s.py hides a library, rename it or use 'from . import %s'" % (package, package)
            elif importlib.util.find_spec(package) is None:
                from .import_hints import explain_missing
                message = explain_missing(package, self.path)
        elif isinstance(e, SyntaxError):
            message = "%s: %s" % (type(e).__name__, e.msg)
        elif self._ceph_imports and not self._is_imported:
            message += "; '%s' makes this module use Ceph's mgr_module instead of the SDK's" % self._ceph_imports[0]
        return ProtocolFailure(message, **data)

    def _where(self, e: BaseException) -> "Optional[Tuple[str, int]]":
        if isinstance(e, SyntaxError) and e.filename and self._contains(e.filename):
            return e.filename, e.lineno or 0
        found = None
        libraries = os.path.join(self.path, "site-packages", "")
        trace: "Optional[TracebackType]" = e.__traceback__
        while trace is not None:
            file = os.path.normpath(trace.tb_frame.f_code.co_filename)
            if self._contains(file) and not file.startswith(libraries):
                found = file, trace.tb_lineno
            trace = trace.tb_next
        return found

    def _contains(self, file: str) -> bool:
        """Names such as '<frozen os>' and 'rados.pyx' are not relative to the working directory, which is the module's."""
        return os.path.normpath(file).startswith(self.path + os.sep)


_HERE = os.path.dirname(os.path.abspath(__file__)) + os.sep


def _is_sdk(file: str) -> bool:
    return file.startswith(_HERE) or os.path.dirname(file) == os.path.dirname(os.path.dirname(_HERE))


def trimmed_traceback(e: BaseException) -> str:
    """The traceback without the runner's and the import machinery's frames above the module's first one."""
    text = describe(e)
    try:
        text = _format_traceback(e)
        hint = extension_hint(e)
        text += hint + "\n" if hint else ""
        if "MGRP_SANDBOX" in os.environ:
            from .denials import address_line
            text += address_line(e)
    except Exception:
        pass  # Formatting needs memory and file descriptors, and the module may have failed for lack of them.
    return text


def _format_traceback(e: BaseException) -> str:
    import traceback
    trace = e.__traceback__
    while trace is not None and (_is_sdk(trace.tb_frame.f_code.co_filename)
                                 or trace.tb_frame.f_code.co_filename.startswith("<frozen importlib")):
        trace = trace.tb_next
    summary = traceback.TracebackException(type(e), e, trace)
    if isinstance(e, SyntaxError):  # Python omits its import machinery only if no other loader is in between.
        summary.stack[:] = [frame for frame in summary.stack if not frame.filename.startswith(("<frozen importlib", bytecode.__file__))]
    while isinstance(e, HostError) and len(summary.stack) > 1 and _is_sdk(summary.stack[-1].filename):
        summary.stack.pop()  # the module's call was refused, and the way to the host adds nothing
    return "".join(summary.format())
