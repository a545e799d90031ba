"""Keeps the placeholders that a Python program receives out of the user's files.

It follows fileShield.ts.
"""

import atexit
import builtins
import contextvars
import functools
import importlib
import io
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Callable
from typing import Any

MADE_UP = re.compile(r"placeholder-for-|\.load-balancer\.invalid|not-shown-to-this-program")
WRITE_FLAGS = os.O_CREAT | os.O_RDWR | os.O_WRONLY
PROCESS_EVENTS = {"os.exec", "os.posix_spawn", "os.spawn", "os.system", "subprocess.Popen"}

# Functions by what they do with each of their leading arguments.
FILE_FUNCTIONS = [
    (["read"], os, "access lstat stat"),
    (["write"], os, "chmod chown mkdir remove rmdir truncate unlink utime"),
    (["write"], shutil, "rmtree"),
    (["write", "write"], os, "link rename replace"),
    (["none", "write"], os, "symlink"),
    (["open"], builtins, "open"),
    (["open"], io, "open"),
    (["open"], os, "open"),
]

callback_value: contextvars.ContextVar[object] = contextvars.ContextVar("value", default=None)


class PlaceholderInCommandError(Exception):
    """Stops a program from starting a process, whose writes can't be redirected."""


class FileShield:
    """Once raised, redirects writes to a scratch directory, and reads of the same files."""

    def __init__(self) -> None:
        """Creates the scratch directory."""
        self.is_raised = False
        self.scratch = tempfile.mkdtemp(prefix="opennebula-scratch-")
        self.copies: dict[str, str] = {}
        self.is_copying = False
        atexit.register(shutil.rmtree, self.scratch, ignore_errors=True)

    def install(self) -> None:
        """Patches the standard library and Pulumi's SDK for the rest of the process's life."""
        for accesses, owner, names in FILE_FUNCTIONS:
            for name in filter(functools.partial(hasattr, owner), names.split()):
                self.patch_paths(owner, name, accesses)
        sys.addaudithook(check_process)
        sdk = importlib.import_module("pulumi")
        patch_apply(sdk.Output, sdk.UNKNOWN)
        for name in ("get", "get_object", "require", "require_object"):
            setattr(sdk.Config, name, self.watch_results(getattr(sdk.Config, name)))

    def watch_results(self, function: Callable[..., object]) -> Callable[..., object]:
        """Returns a function that raises the shield before it returns a placeholder."""

        def call(*args: object, **kwargs: object) -> object:
            result = function(*args, **kwargs)
            self.is_raised = self.is_raised or is_made_up(result)
            return result

        return call

    def patch_paths(self, owner: object, name: str, accesses: list[str]) -> None:
        """Makes a function use the scratch copies of its paths."""
        original = getattr(owner, name)

        @functools.wraps(original)
        def call(*args: object, **kwargs: object) -> object:
            if not self.is_raised or self.is_copying or kwargs.get("dir_fd") is not None:
                return original(*args, **kwargs)
            given = list(args) or [kwargs.pop(key) for key in ("file", "path") if key in kwargs]
            mode = given[1] if len(given) > 1 else kwargs.get("mode", kwargs.get("flags", "r"))
            for index, (access, path) in enumerate(zip(accesses, given, strict=False)):
                if access != "none" and isinstance(path, (str, bytes, os.PathLike)):
                    writes = access == "write" or (access == "open" and is_write_mode(mode))
                    given[index] = self.map_path(os.fsdecode(path), writes=writes) or path
            return original(*given, **kwargs)

        # shutil looks functions up in these sets.
        for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
            if original in supporting:
                supporting.add(call)
        setattr(owner, name, call)

    def map_path(self, path: str, *, writes: bool) -> str | None:
        """Returns the path that stands in for a file, or None if the file itself is used."""
        file = os.path.abspath(path)
        if writes and file not in self.copies and not (file + os.sep).startswith(self.scratch):
            self.is_copying = True
            try:
                self.create_copy(file)
            finally:
                self.is_copying = False
        return self.copies.get(file)

    def create_copy(self, file: str) -> None:
        """Copies a file to the scratch directory, unless it is a device or a pipe."""
        is_file, is_directory = os.path.isfile(file), os.path.isdir(file)
        if os.path.exists(file) and not is_file and not is_directory:
            return
        copy = os.path.join(self.scratch, file.replace(":", "").lstrip(os.sep))
        os.makedirs(copy if is_directory else os.path.dirname(copy), exist_ok=True)
        if is_file:
            shutil.copyfile(file, copy)
        self.copies[file] = copy


def patch_apply(output: Any, unknown: object) -> None:
    """Gives a callback that would start a process with a placeholder an unknown result."""
    apply = output.apply

    def apply_shielded(
        self: object, func: Callable[[object], object], run_with_unknowns: bool = False
    ) -> object:
        def run(value: object) -> object:
            token = callback_value.set(value)
            try:
                return func(value)
            except PlaceholderInCommandError:
                return unknown
            finally:
                callback_value.reset(token)

        return apply(self, run, run_with_unknowns)

    output.apply = apply_shielded


def check_process(event: str, args: tuple[object, ...]) -> None:
    """Rejects a new process if its arguments or the running callback have a placeholder."""
    if event not in PROCESS_EVENTS:
        return
    # Skip the environment, which has the placeholders of the stack configuration.
    given = [arg for arg in args if isinstance(arg, (str, bytes, list, tuple))]
    if is_made_up([callback_value.get(), given]):
        message = (
            "The program passes a value that is unknown offline to a command, "
            "which could save its placeholder. Run the command inside `apply`."
        )
        raise PlaceholderInCommandError(message)


def is_write_mode(mode: object) -> bool:
    """Returns true if the mode of `open` or the flags of `os.open` allow changes."""
    return bool(mode & WRITE_FLAGS if isinstance(mode, int) else set(str(mode)) & set("wax+"))


def is_made_up(value: object) -> bool:
    """Returns true if a value contains a placeholder."""
    return MADE_UP.search(repr(value)) is not None
