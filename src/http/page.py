#!/usr/bin/env python3
"""Make a C table of the web page's files, or refuse them: a page is there at once, on any line.

    page.py page_files.c FILE...
"""
import gzip
import hashlib
import sys
from pathlib import Path

MOST_BYTES = 80 * 1024  # of all files together, compressed
TYPES = {".css": "text/css; charset=utf-8", ".html": "text/html; charset=utf-8",
         ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml"}


def embed(data: bytes, path: Path) -> str:
    """Writes the data to a file beside the C file, and returns a string view of it."""
    path.write_bytes(data)
    return f'{{(const char *)(const unsigned char[]){{\n#embed "{path.name}" if_empty(0)\n}}, {len(data)}}}'


def row(folder: Path, path: Path, plain: bytes, packed: bytes) -> str:
    tag = hashlib.sha256(plain).hexdigest()[:16]
    return (f'    {{"{path.name}", "{TYPES[path.suffix]}", "W/\\"{tag}\\"",\n'
            f"     {embed(plain, folder / f'page-{path.name}')},\n"
            f"     {embed(packed, folder / f'page-{path.name}.gz')}}},\n")


def main(argv: list[str]) -> int:
    if len(argv) < 3:
        print("usage: page.py C-FILE FILE...", file=sys.stderr)
        return 64
    paths = [Path(name) for name in argv[2:]]
    unknown = [path.name for path in paths if path.suffix not in TYPES]
    if unknown:
        print(f"{unknown[0]}: error: of no type that is served", file=sys.stderr)
        return 65
    plain = [path.read_bytes() for path in paths]
    packed = [gzip.compress(data, 9, mtime=0) for data in plain]
    total = sum(map(len, packed))
    if total > MOST_BYTES:
        print(f"the page's files: error: {total} bytes compressed, at most {MOST_BYTES}", file=sys.stderr)
        return 65
    rows = "".join(row(Path(argv[1]).parent, *file) for file in zip(paths, plain, packed, strict=True))
    with open(argv[1], "w", encoding="utf-8") as target:
        target.write("/* Made by src/http/page.py from the files of src/ui. */\n"
                     f'#include "page.h"\n\nconst struct shk_page_file shk_page_files[] = {{\n{rows}}};\n'
                     f"const size_t shk_n_page_files = {len(paths)};\n")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
