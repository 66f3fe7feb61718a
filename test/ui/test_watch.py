"""What no page may do is noticed: each fault, planted in a page of its own."""
import pytest

import browser as browsers
from live import eventually

FAULTS = {
    "style": ("<p style='color: red'>", "CSP: style-src-attr"),
    "handler": ("<img src='data:,' onerror='alert(1)'>", "CSP: "),
    "elsewhere": ("<link rel=stylesheet href='//other.example/a.css'>", "left the origin: GET http://other."),
    "missing": ("<script src=missing.js></script>", "status of 404"),
    "error": ("<script src=error.js></script>", "uncaught: "),
    "said": ("<script src=said.js></script>", "console: oh"),
    "dialog": ("<script src=dialog.js></script>", "dialog: hello"),
}
SCRIPTS = {"error.js": "throw new Error('oh')", "said.js": "console.error('oh')",
           "dialog.js": "alert('hello')"}


@pytest.mark.parametrize("fault", [*FAULTS, "none"])
def test_faults_are_noticed(browser, empty, tmp_path, monkeypatch, fault):
    markup, words = FAULTS.get(fault, ("<p>all is well</p>", None))
    (tmp_path / "index.html").write_text(f"<!doctype html><title>a page</title>{markup}")
    for name, text in SCRIPTS.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setenv("SHIKIRI_UI", str(tmp_path))
    window = browsers.Window(browser)
    window.show(empty.admin.url, "now")
    if words:  # the window receives its events only during calls to the browser
        eventually(lambda: window.page.evaluate("true") and any(words in found for found in window.faults), words)
    faults = window.leave()
    window.context.close()
    assert any(words in found for found in faults) if words else not faults, faults
