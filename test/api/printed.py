"""Compares a command's output with what a page shows, in which whitespace is flexible and an ellipsis matches any text."""
import re


def matches(shown, printed):
    pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("…"))
    return re.fullmatch(pattern, " ".join(printed.split()))
