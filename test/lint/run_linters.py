#!/usr/bin/env python3
"""Run ruff, shellcheck and eslint on all scripts, and mypy and tsc on those outside test/.

Files in exempt.txt are left out. The tools of npm are installed into build-logs/linters on first use.
"""
import subprocess
from pathlib import Path

import lint

TOOLS = lint.TOP / "build-logs/linters"
NODE_PACKAGES = ["eslint@10.17.0", "@eslint/js@10.0.1", "globals@17.16.0", "typescript@7.1.2"]
NODE_BIN = TOOLS / "node_modules/.bin"
ESLINT_CONFIG = """module.exports = [require("@eslint/js").configs.recommended,
  {languageOptions: {globals: require("globals").browser}}];
"""
# Language, whether tests are checked too, and the command.
LINTERS = [
    ("py", True, ["ruff", "check", "--no-cache", "--output-format=concise",
                  "--config", lint.TOP / "ruff.toml"]),
    ("py", False, ["mypy", "--strict", "--follow-imports=silent", "--explicit-package-bases",
                   "--cache-dir", TOOLS / "mypy-cache"]),
    ("sh", True, [lint.tool("shellcheck"), "--external-sources", "--source-path=SCRIPTDIR", "--format=gcc"]),
    ("js", True, [NODE_BIN / "eslint", "--config", TOOLS / "eslint.config.cjs"]),
    ("js", False, [NODE_BIN / "tsc", "--checkJs", "--noEmit", "--strict", "--skipLibCheck", "--pretty", "false",
                   "--target", "es2023", "--module", "es2022", "--moduleResolution", "bundler"]),
]


def install() -> None:
    stamp, wanted = TOOLS / "installed", " ".join(NODE_PACKAGES)
    if not stamp.is_file() or lint.text(stamp) != wanted:
        subprocess.run(["npm", "install", "--loglevel=error", "--no-audit", "--no-fund", "--ignore-scripts",
                        "--prefix", TOOLS, *NODE_PACKAGES], check=True)
        stamp.write_text(wanted, encoding="utf-8")
    (TOOLS / "eslint.config.cjs").write_text(ESLINT_CONFIG, encoding="utf-8")


def language(path: Path) -> str:
    if path.suffix:
        return {".bash": "sh", ".mjs": "js"}.get(path.suffix, path.suffix[1:])
    first = lint.text(path).partition("\n")[0]
    if not first.startswith("#!"):
        return ""
    return "py" if "python" in first else "sh" if first.endswith("sh") else ""


def findings_of(command: list, root: Path) -> list[str]:
    run = subprocess.run(command, cwd=root, capture_output=True, text=True, check=False)
    if run.returncode == 0:
        return []
    tool = Path(command[0]).name
    lines = (run.stdout + run.stderr).splitlines() or [f"exit status {run.returncode}"]
    if tool == "tsc":  # it also reports on the exempt files that a checked one imports
        lines = [line for line in lines if not line.startswith(" ") and line.partition("(")[0] not in lint.exempt()]
    return [f"{tool}: {line}" for line in lines if line]


def check(root: Path) -> list[str]:
    install()
    languages = {str(path.relative_to(root)): language(path) for path in lint.files(root)
                 if "corpus" not in path.parts}
    findings = []
    for wanted, with_tests, command in LINTERS:
        names = [name for name, found in languages.items() if found == wanted and name not in lint.exempt()
                 and (with_tests or not name.startswith("test/"))]
        if names:
            findings += findings_of([*command, *names], root)
    return findings


if __name__ == "__main__":
    lint.main(check)
