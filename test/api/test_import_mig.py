"""shikirictl import mig-config."""
import json

import pytest
import yaml

import harness
import shapes
from mig import LARGE, SMALL
from shapes import N
from test_cli import ctl
from test_recommend import offline

FILE = harness.ROOT / "test/fuzz/corpus/mig_config/layouts"
H100 = shapes.mixed("h", {"1g.10gb": 28}, 4, shapes.H100)


def layouts(result):
    assert result.status == 0, result
    return {pool["metadata"]["name"]: pool["spec"]["layouts"] for pool in yaml.safe_load_all(result.out) if pool}


def test_filters_and_indexes_give_each_model_its_layouts(make_daemon):
    nodes = [H100, shapes.mixed("a", {"1g.5gb": 14}, 2, "NVIDIA-A100-SXM4-40GB"), shapes.cards("t", 1, "Tesla-T4")]
    server = make_daemon(nodes).admin.url
    wrapped = {"apiVersion": "v1", "kind": "ConfigMap", "data": {"config.yaml": FILE.read_text()}}
    result = ctl("import", "mig-config", "-f", "-", server=server, stdin=json.dumps(wrapped))
    assert layouts(result) == {
        "a100-sxm4-40gb-x2": {"all-1g.5gb": {N + "mig-1g.5gb": 14}, "by-model": {N + "gpu": 2}},
        "h100-80gb-hbm3-x4": {"by-index": {LARGE: 2, SMALL: 7, N + "gpu": 2},
                              "by-model": {SMALL + ".me": 4, N + "mig-4g.40gb": 4}}}
    assert "skipping layout partial" in result.err
    assert offline(nodes, "import", "mig-config", "-f", FILE).out == result.out
    assert ctl("apply", "-f", "-", server=server, stdin=result.out).status == 0
    assert "h100-80gb-hbm3-x4" in ctl("get", "mig-pools", server=server).out


def test_an_unknown_product_needs_its_device_id():
    args = [[shapes.mixed("x", {"1g.10gb": 7}, 1, "X9")], "import", "mig-config", "-f", FILE, "--layout", "by-model"]
    assert offline(*args).status == 65 and "--device-id" in offline(*args).err
    assert layouts(offline(*args, "--device-id", "0x123410DE")) == {"x9-x1": {"by-model": {N + "gpu": 1}}}
    assert N + "gpu" not in layouts(offline(*args, "--device-id", "X9=0x233010de"))["x9-x1"]["by-model"]


@pytest.mark.parametrize("entry", [
    {"mig-devices": {"3g.40gb": 3}}, {"mig-devices": {"3g.40gb": 2, "1g.10gb": 1}}, {"mig-devices": {"1g.5gb": 1}},
    {"mig-devices": {"big": 1}}, {"mig-devices": None}, {"mig-enabled": False}, {"devices": "0"}, {"devices": [64]},
    {"device-filter": "H100"}, {"typo": 1},
])
def test_an_impossible_or_invalid_layout_is_named(entry, tmp_path):
    good = {"devices": "all", "mig-enabled": True, "mig-devices": {"1g.10gb": 2, "2g.20gb": 1, "3g.40gb": 1}}
    (tmp_path / "f").write_text(json.dumps({"version": "v1", "mig-configs": {"good": [good], "mine": [good | entry]}}))
    result = offline([H100], "import", "mig-config", "-f", tmp_path / "f")
    assert (result.status, result.out) == (65, "") and "mine" in result.err


@pytest.mark.parametrize("is_wrapped", [False, True])
@pytest.mark.parametrize("count", ["", "~", "null"])
def test_an_empty_count_is_an_error(tmp_path, count, is_wrapped):
    text = FILE.read_text().replace('"3g.40gb": 2', f'"3g.40gb": 1\n        1g.10gb: {count}')
    (tmp_path / "f").write_text(yaml.safe_dump({"kind": "ConfigMap", "data": {"config.yaml": text}}) if is_wrapped else text)
    result = offline([H100], "import", "mig-config", "-f", tmp_path / "f")
    assert (result.status, result.out) == (65, "") and "by-index" in result.err and "1g.10gb" in result.err, result


def test_an_empty_layout_is_an_error_but_an_empty_optional_field_is_not(tmp_path):
    (tmp_path / "f").write_text(FILE.read_text() + "  forgotten:\n")
    result = offline([H100], "import", "mig-config", "-f", tmp_path / "f")
    assert result.status == 65 and "forgotten" in result.err, result
    (tmp_path / "f").write_text(FILE.read_text().replace("mig-enabled: false", "mig-enabled: false, mig-devices: ~, device-filter: ~"))
    assert layouts(offline([H100], "import", "mig-config", "-f", tmp_path / "f")) == layouts(offline([H100], "import", "mig-config", "-f", FILE))


def test_only_one_slice_can_have_the_media_engines(tmp_path):
    entry = {"devices": "all", "mig-enabled": True, "mig-devices": {"1g.6gb+me": 1, "2g.12gb+me": 1}}
    (tmp_path / "f").write_text(json.dumps({"version": "v1", "mig-configs": {"media": [entry]}}))
    result = offline([shapes.mixed("a", {"1g.6gb": 4}, 1, "NVIDIA-A30")], "import", "mig-config", "-f", tmp_path / "f")
    assert result.status == 65 and "cannot hold" in result.err


A100 = "NVIDIA-A100-SXM4-40GB"
FLEET = [H100, shapes.mixed("a", {"1g.5gb": 14}, 2, A100), shapes.mixed("b", {"1g.5gb": 7}, 1, A100)]


def config_map(counts, node=None):
    configs = {f"all-{name}": [{"devices": "all", "mig-enabled": True, "mig-devices": {name: n}}] for name, n in counts.items()}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"labels": {N + "node-name": node} if node else {}},
            "data": {"config.yaml": yaml.safe_dump({"version": "v1", "mig-configs": configs})}}


def import_maps(tmp_path, nodes, *maps):
    (tmp_path / "f").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": maps}))
    return offline(nodes, "import", "mig-config", "-f", tmp_path / "f")


def test_the_config_map_of_a_node_is_only_for_its_model(tmp_path):
    of_a100 = config_map({"1g.10gb": 4}, "a")
    expected = {"a100-sxm4-40gb-x2": {"all-1g.10gb": {SMALL: 8}}, "a100-sxm4-40gb-x1": {"all-1g.10gb": {SMALL: 4}}}
    result = import_maps(tmp_path, FLEET, of_a100)
    assert layouts(result) == expected and "skipping h100" in result.err
    expected["h100-80gb-hbm3-x4"] = {"all-1g.10gb": {SMALL: 28}}
    for other in (config_map({"1g.10gb": 7}, "h"), config_map({"1g.10gb": 7, "1g.5gb": 7})):
        assert layouts(import_maps(tmp_path, FLEET, of_a100, other)) == expected
        assert layouts(import_maps(tmp_path, FLEET, other, of_a100)) == expected
    assert "different layouts" in import_maps(tmp_path, FLEET, of_a100, config_map({"1g.5gb": 7}, "b")).err
    result = import_maps(tmp_path, FLEET, config_map({"1g.10gb": 4}, "gone"))
    assert (result.status, result.out) == (65, "") and "gone" in result.err


def test_a_layout_of_another_model_is_skipped_although_its_profile_exists(tmp_path):
    nodes = [H100, shapes.mixed("desk", {"1g.12gb": 1}, 1, "NVIDIA-RTX-PRO-5000-Blackwell")]
    result = import_maps(tmp_path, nodes, config_map({"1g.10gb": 7, "1g.12gb": 7}))
    assert layouts(result) == {"h100-80gb-hbm3-x4": {"all-1g.10gb": {SMALL: 28}}}


def test_an_unknown_model_does_not_stop_the_import_of_others(tmp_path):
    every = config_map({f"1g.{gb}gb": 1 for gb in range(21, 91)} | {"1g.10gb": 7})
    result = import_maps(tmp_path, [H100, shapes.mixed("x", {"1g.10gb": 7}, 1, "X9")], every)
    assert list(layouts(result)) == ["h100-80gb-hbm3-x4"] and "skipping x9-x1" in result.err
