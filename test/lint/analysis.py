"""Runs a static analyser on each C file, except files that passed before with the same inputs.

The inputs are the analyser and its options, the compile command, and the content of the file and of all
that it includes. They do not contain the checkout's path, so another clone has the same cache.
"""
import functools
import hashlib
import json
import os
import shlex
import subprocess
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lint

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "shikiri/analysis")


@functools.cache
def digest(path: str) -> str:
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


def compiler_arguments(command: dict) -> list[str]:
    """The command without ccache and without its output files."""
    words = iter(shlex.split(command["command"]))
    kept = []
    for word in words:
        if word in ("-o", "-MF", "-MQ"):
            next(words)
        elif word not in ("-c", "-MD") and Path(word).name != "ccache":
            kept.append(word)
    return kept


def stamp(identity: str, command: dict) -> Path | None:
    """The file that records a pass with these inputs. None if the preprocessor fails."""
    arguments = compiler_arguments(command)
    rule = subprocess.run([*arguments, "-M", "-w"], cwd=command["directory"], capture_output=True, text=True,
                          check=False)
    if rule.returncode != 0:
        return None
    names = shlex.split(rule.stdout.replace("\\\n", " ").partition(": ")[2])
    inputs = [identity, arguments, [(name, digest(os.path.join(command["directory"], name))) for name in names]]
    return CACHE / hashlib.sha256(json.dumps(inputs).replace(str(lint.TOP), "").encode()).hexdigest()


def run(tool: str, settings: list[Path], commands: list[dict], arguments: Callable[[Path, str], list]) -> int:
    """Prints the findings and returns the exit status.

    settings are the files that configure the tool. arguments(compilation database, source) gives its arguments.
    """
    version = subprocess.check_output([tool, "--version"], text=True)
    identity = " ".join([*(line for line in version.splitlines() if "Host CPU" not in line),
                         *map(str, arguments(Path(), "")),
                         *(digest(str(path)) for path in (*settings, __file__))])
    CACHE.mkdir(parents=True, exist_ok=True)

    def analyse(command: dict) -> str | None:
        passed = stamp(identity, command)
        if passed and passed.exists():
            return None
        with tempfile.TemporaryDirectory() as folder:
            database = Path(folder, "compile_commands.json")
            entry = {**command, "command": shlex.join(compiler_arguments(command))}
            database.write_text(json.dumps([entry]), encoding="utf-8")
            done = subprocess.run([tool, *arguments(database, command["file"])], stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            return f"{done.stdout}{command['file']}: {tool} exited with {done.returncode}\n"
        if passed:
            passed.touch()
        return ""

    results = []
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for findings in pool.map(analyse, commands):
            results.append(findings)
            print((findings or "").replace(f"{lint.TOP}/", ""), end="", flush=True)
    print(f"{len(results)} files, {results.count(None)} of them unchanged since their last pass")
    if not any(results):
        print("nothing to report")
    return any(results) or not results
