"""-o markdown keeps users' text as text. GitHub's own parser renders it."""
import json
import random
import string
import subprocess
from xml.etree import ElementTree

import pytest

import shapes
from harness import API
from test_cli import ctl
from town import documents

MARKUP = [
    "<b>x</b>", "<!-- x -->", "<https://example.com>", "![a](b)", "[a](b)", "[^1]", "*a* **b** _c_ __d__ ~~e~~ ~f~", "`a` ``b``",
    "a|b", "a\\|b", "a\\\\|b", "|", "a\\", "\\*a\\*", "&amp; &#35; &copy;", "see https://example.com/a_b?c=d&e",
    "HTTP://example.com ftp://example.com", "www.example.com (www.example.com)", string.punctuation,
    "ask a@example.com", "mailto:a@example.com xmpp:a@example.com/b", "a@b@example.com", "a_b@c_d.example.com"]


def printed(make_daemon, reasons):
    grants = [{"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": f"g{i:03}"},
               "spec": {"tenant": "vision", "unit": "gpuEquivalents", "ceiling": 1, "until": "2999-01-01T00:00:00Z", "reason": reason}}
              for i, reason in enumerate(reasons)]
    daemon = make_daemon([shapes.cards("n")], documents({"gpuEquivalents": {"ceiling": 1}}, *grants))
    return ctl("get", "grants", "-o", "markdown", server=daemon.admin.url).out


def rendered(markdown, title="REASON"):
    command = ["cmark-gfm", "--unsafe", "-e", "table", "-e", "autolink", "-e", "strikethrough", "-e", "footnotes"]
    html = subprocess.run(command, input=markdown, capture_output=True, text=True, check=True).stdout
    head, *rows = ElementTree.fromstring(html).iter("tr")
    assert all(len(cell) == 0 for row in rows for cell in row), html
    column = [cell.text for cell in head].index(title)
    return [row[column].text for row in rows]


def test_markup_stays_text(make_daemon):
    assert rendered(printed(make_daemon, MARKUP)) == MARKUP


def test_random_punctuation_stays_text(make_daemon):
    choose = random.Random(1)
    parts = [*string.punctuation, *"\\|*_`[]()<>", "a", "b c", "www", ".com", "http", "://", "a@b", "@b.c"]
    reasons = ["".join(choose.choices(parts, k=choose.randint(1, 12))) for _ in range(300)]
    assert rendered(printed(make_daemon, reasons)) == reasons


@pytest.mark.parametrize("reason, text", [("a\nb\r\n| c", "a b  | c"), ("http:\x10//example.com www\x11.example.com", "http://example.com www.example.com")])
def test_control_characters_make_no_row_and_no_link(make_daemon, reason, text):
    assert rendered(printed(make_daemon, [reason])) == [text]


def test_a_line_break_in_a_resource_name_makes_no_row(daemon):
    pod = shapes.pod("p", {"nvidia.com/mig-a\n# x": 1})
    markdown = ctl("dry-run", "-f", "-", "-o", "markdown", server=daemon.admin.url, stdin=json.dumps(pod)).out
    assert rendered(markdown, "REQUEST") == ["1 mig-a # x"]


def test_a_change_in_the_audit_log_stays_in_its_cell(make_daemon):
    daemon = make_daemon()
    tenant = shapes.tenant("nlp", ["nlp"])
    tenant["spec"]["displayName"] = "<i>a</i>\n| b"
    assert daemon.admin.post(API + "/apply", tenant).status == 200
    change, = (text for text in rendered(ctl("audit", "-o", "markdown", server=daemon.admin.url).out, "CHANGES") if "<i>" in (text or ""))
    assert "<i>a</i>" in change and "| b" in change


@pytest.mark.parametrize("reason, cell", [("team-a: 0.5 nvidia.com/gpu (until 12:30)",) * 2, ("$a$", "\\$a\\$"),
                                          ("gpuEquivalents@lab is 0.5",) * 2, ("a@b@c.d", "a@b<!-- -->@c.d")])
def test_only_punctuation_that_can_be_markup_is_escaped(make_daemon, reason, cell):
    """On its website, GitHub also renders mathematics between dollar signs."""
    assert f"| {cell} |" in printed(make_daemon, [reason])
