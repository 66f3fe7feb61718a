"""The cache of static analysis never hides a finding."""
import subprocess

import analysis
import lint
import run_clang_tidy


def test_only_a_pass_with_the_same_inputs_is_reused(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(analysis, "CACHE", tmp_path / "cache")
    (tmp_path / "a.c").write_text('#include "a.h"\nint f(void) { int a[2] = {0, 1}; return a[INDEX + OFFSET]; }\n')
    settings = tmp_path / "settings"

    def analyse(index=0, offset=0, setting="", options=()):
        """Whether it passed, and whether the cache said so."""
        (tmp_path / "a.h").write_text(f"#define INDEX {index}\n")
        settings.write_text(setting)
        analysis.digest.cache_clear()
        command = {"directory": str(tmp_path), "file": str(tmp_path / "a.c"),
                   "command": f"ccache cc -DOFFSET={offset} -MD -MQ a.o -MF a.o.d -o a.o -c a.c"}
        status = analysis.run(lint.tool("cppcheck"), [settings], [command],
                              lambda database, _: [f"--project={database}", "--error-exitcode=1", *options])
        return status == 0, "1 of them unchanged" in capsys.readouterr().out

    assert [analyse(), analyse()] == [(True, False), (True, True)]
    assert [analyse(index=2), analyse(index=2), analyse(offset=2)] == [(False, False)] * 3
    assert analyse(setting="other") == (True, False)
    assert analyse(options=["--inconclusive"]) == (True, False)


def test_the_analyzer_takes_the_most_recently_changed_files(tmp_path):
    commands = [{"file": str(tmp_path / f"{name}.c")} for name in ("edited", "old", "new", "untracked")]

    def recent(limit):
        return [one["file"].rpartition("/")[2] for one in run_clang_tidy.recently_changed(tmp_path, commands, limit)]

    def git(*args):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *args], cwd=tmp_path, check=True)

    assert recent(9) == []
    git("init", "-q")
    for name in ("edited.c", "old.c", "new.c", "README"):
        (tmp_path / name).write_text(name)
        git("add", name)
        git("commit", "-qm", name)
    for name in ("edited.c", "untracked.c"):
        (tmp_path / name).write_text("")
    assert recent(3) == ["untracked.c", "edited.c", "new.c"]
    assert len(recent(9)) == 4
