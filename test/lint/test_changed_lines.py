"""With --since, mutants come only from the lines that changed."""
import subprocess
import sys

import pytest

import lint

sys.path.append(str(lint.TOP / "test/mutation"))

from mutants import changed_lines  # noqa: E402


def git(folder, *words):
    return subprocess.check_output(["git", *words], cwd=folder, text=True).strip()


def stage(folder, files):
    """Each letter of a text becomes a line. Returns the tree."""
    git(folder, "init", "--quiet")
    for name, letters in files.items():
        (folder / name).write_text("\n".join(letters) + "\n")
    git(folder, "add", "--all")
    return git(folder, "write-tree")


def test_only_added_and_edited_lines_count(tmp_path):
    before = stage(tmp_path, {"edited.c": "abcdef", "same.c": "gh", "deleted.c": "ij", "other.h": "k"})
    (tmp_path / "deleted.c").unlink()
    stage(tmp_path, {"edited.c": "bXdeYZf", "added.c": "lm", "other.h": "n"})
    assert changed_lines(tmp_path, before, "*.c") == {"added.c": {1, 2}, "edited.c": {2, 5, 6}}


def test_an_unknown_commit_is_an_error(tmp_path):
    stage(tmp_path, {"one.c": "a"})
    with pytest.raises(SystemExit, match="cannot compare with missing"):
        changed_lines(tmp_path, "missing", "*.c")
