"""What a page shows, as values."""
import re
import shlex

CELLS = "rows => rows.map(row => [...row.cells].map(cell => cell.innerText.trim()))"


def table(page, name):
    """Its rows without the head, each as the texts of its cells."""
    return page.get_by_role("region", name=name).locator("tbody tr").evaluate_all(CELLS)


def figures(page):
    """{label: [value, note]} of the large numbers."""
    rows = page.locator(".figure").evaluate_all("all => all.map(one => [...one.children].map(part => part.innerText))")
    return {label: rest for label, *rest in rows}


def tile(page, node):
    """That of one node."""
    return page.get_by_role("article").filter(has=page.get_by_role("heading", name=re.compile(rf"^{node}(\s|$)")))


def copied(page, button):
    """The words of the command that the button puts into the clipboard, as a shell reads them."""
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.evaluate("navigator.clipboard.writeText('')")
    button.click()
    return shlex.split(page.wait_for_function("navigator.clipboard.readText()").json_value())
