"""A link keeps its question, and Back returns to where the user was."""
import pytest
from playwright.sync_api import expect

from browser import LAPTOP, settle

QUESTION = {"GPU count": "3", "in namespace": "vision-lab"}


def question_of(page):
    return {label: page.get_by_label(label).input_value() for label in [*QUESTION, "GPU type"]}


def test_a_link_and_a_reload_keep_the_question(window, example):
    page = window(example)
    default = question_of(page)
    for label, value in QUESTION.items():
        page.get_by_label(label).fill(value)
    page.get_by_label("GPU type").select_option(index=2)
    page.get_by_role("button", name="Check").click()
    expect(page.locator(".question output")).to_contain_text(":")
    asked = question_of(page)
    assert all(asked[label] != value for label, value in default.items())
    assert question_of(window(example, page.evaluate("location.hash.slice(1)"))) == asked
    page.reload()
    assert question_of(page) == asked


def test_a_link_shows_its_own_question_after_another_was_typed(window, example):
    page = window(example)
    page.get_by_label("GPU count").fill("3")
    link = page.evaluate("location.href")
    page.get_by_label("GPU count").fill("5")
    settle(page)
    page.goto(link)
    expect(page.get_by_label("GPU count")).to_have_value("3")


def scroll(page, top):
    page.evaluate("top => scrollTo(0, top)", top)
    settle(page)


def go(page, address):
    page.evaluate("address => { location.hash = address; }", address)
    settle(page)


def back(page):
    page.go_back()
    settle(page)


def test_back_returns_to_the_same_place_on_the_map(window, large):
    page = window(large, "cards", size=LAPTOP)
    for top in (2000, 4000):
        scroll(page, top)
    name = page.evaluate("""[...document.querySelectorAll(".node:has(.held) h3 .plain")]
        .find(button => button.getBoundingClientRect().top > 100).textContent""")
    page.get_by_role("button", name=name, exact=True).click()
    settle(page)
    node = page.locator(".node.open")
    node.evaluate("node => scrollBy(0, node.getBoundingClientRect().top - 30)")
    settle(page)
    before = node.bounding_box()
    node.locator("a.name").first.click()
    expect(page.get_by_role("heading", name="Allocation")).to_be_visible()
    assert page.evaluate("scrollY") == 0
    back(page)
    assert node.bounding_box() == pytest.approx(before, abs=1)


@pytest.mark.parametrize("view", ["cards", "workloads"])
def test_each_visit_has_its_own_position(window, large, view):
    page = window(large, view, size=LAPTOP)
    scroll(page, 1500)
    before = page.evaluate("scrollY")
    go(page, "waste")
    go(page, view)
    assert before > 1000 and page.evaluate("scrollY") == 0
    back(page)
    back(page)
    assert page.evaluate("scrollY") == before


def test_back_restores_a_panel_that_scrolls_by_itself(window, large):
    page = window(large, size=LAPTOP)
    panel = page.get_by_role("region", name="Problems and warnings")
    before = panel.evaluate("panel => { panel.scrollTop = 30; return panel.scrollTop; }")
    go(page, "waste")
    back(page)
    assert before > 0 and panel.evaluate("panel => panel.scrollTop") == before
