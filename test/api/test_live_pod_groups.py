"""shikirid follows the API server's PodGroups, and works where it cannot."""
import pytest

import live
import shapes
from test_dry_run import plan
from test_dry_run_groups import codes, native, pod_group


def verdict(daemon: live.Live) -> str:
    return codes(plan(daemon, native("a", {live.GPU: 1})))[0]


def test_a_pod_group_is_followed(world: live.World) -> None:
    daemon = world.start()
    assert verdict(daemon) == "GroupIncomplete"
    world.api.create(pod_group({"gang": {"minCount": 1}}))
    live.eventually(lambda: verdict(daemon) == "Fits", "the PodGroup is seen")
    world.api.remove("podgroups", "g", "vision-train")
    live.eventually(lambda: verdict(daemon) == "GroupIncomplete", "it is gone")


def test_a_gang_that_is_too_large_is_invalid(world: live.World) -> None:
    world.api.create(pod_group({"gang": {"minCount": 1025}}))
    daemon = world.start()
    live.eventually(lambda: verdict(daemon) == "InvalidRequest", "the PodGroup is seen")
    assert codes(plan(daemon, shapes.pod("other", {live.GPU: 1}))) == ["Fits"]


@pytest.mark.parametrize("code", [403, 404])
def test_without_pod_groups_their_pods_are_single(world: live.World, code: int) -> None:
    world.api.faults.arm("status", path="/podgroups", code=code, times=None)
    daemon = world.start()
    live.eventually(lambda: verdict(daemon) == "Fits", "the absence is seen")
    live.eventually(lambda: ("podgroups" in daemon.admin.get("/readyz?verbose").text) == (code == 403),
                    "only a missing permission is reported")
