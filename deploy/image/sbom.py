#!/usr/bin/env python3
"""Write an image's SBOM (CycloneDX) and its list of source packages, from its dpkg records.

    sbom.py ROOT VERSION

The same records give the same bytes.
"""
import json
import sys
from email import message_from_string
from email.message import Message
from pathlib import Path
from urllib.parse import quote

SOURCES = """\
The libraries and data files in this image are unmodified files of Debian {release}. The licence of each
package is in /usr/share/doc/PACKAGE/copyright. To get its source code, run this on Debian {release}
with deb-src sources enabled:

    apt-get source --only-source NAME=VERSION

Debian's snapshot archive keeps the versions that its mirrors have replaced. The source packages are:

"""


def source_of(record: Message) -> tuple[str, str]:
    """The field is "NAME (VERSION)", and leaves out what equals the binary package's."""
    name, _, version = record.get("Source", record["Package"]).partition(" ")
    return name, version.strip("()") or record["Version"]


def component_of(record: Message, release: str) -> dict[str, str]:
    name, version = record["Package"], record["Version"]
    # Scanners need "upstream", because Debian's advisories name source packages.
    purl = (f"pkg:deb/debian/{quote(name)}@{quote(version)}?arch={record['Architecture']}"
            f"&distro=debian-{release}&upstream={quote('@'.join(source_of(record)))}")
    return {"type": "library", "name": name, "version": version, "purl": purl}


def main(root: Path, version: str) -> None:
    release = (root / "etc/debian_version").read_text(encoding="utf-8").strip().partition(".")[0]
    records = [message_from_string(path.read_text(encoding="utf-8"))
               for path in sorted((root / "var/lib/dpkg/status.d").iterdir())]
    sbom = {
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"component": {"type": "container", "name": "shikiri", "version": version}},
        "components": [
            {"type": "application", "name": "shikiri", "version": version,
             "licenses": [{"license": {"id": "Apache-2.0"}}]},
            {"type": "operating-system", "name": "debian", "version": release},
            *(component_of(record, release) for record in records)],
    }
    sources = sorted({"=".join(source_of(record)) + "\n" for record in records})
    doc = root / "usr/share/doc/shikiri"
    (doc / "sbom.cdx.json").write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")
    (doc / "SOURCES").write_text(SOURCES.format(release=release) + "".join(sources), encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
