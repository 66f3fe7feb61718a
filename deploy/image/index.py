#!/usr/bin/env python3
"""Join the images of an OCI layout, which are tagged by architecture, into one image index.

    index.py LAYOUT TAG

Debian's umoci and skopeo cannot create an index.
"""
import hashlib
import json
import sys
from pathlib import Path

INDEX = "application/vnd.oci.image.index.v1+json"
TAG = "org.opencontainers.image.ref.name"


def main(layout: Path, tag: str) -> None:
    manifests = json.loads((layout / "index.json").read_bytes())["manifests"]
    for manifest in manifests:
        manifest["platform"] = {"os": "linux", "architecture": manifest.pop("annotations")[TAG]}
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}).encode()
    digest = hashlib.sha256(index).hexdigest()
    (layout / "blobs/sha256" / digest).write_bytes(index)
    descriptor = {"mediaType": INDEX, "digest": f"sha256:{digest}", "size": len(index), "annotations": {TAG: tag}}
    (layout / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [descriptor]}), encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
