"""Nodes whose sharing changes, or whose devices are not what their resources suggest."""
import pytest

from kube import until
from nodes import T4, a100
from pods import Pod


def test_sharing_change_under_a_running_pod(shikiri, spare):
    spare.as_whole_gpus()
    red = Pod("red", spare).await_running()
    spare.configure("shared")
    spare.await_offers({"gpu.shared": 8})
    blue = Pod("blue", spare, "gpu.shared")
    blue.await_rejection("TrustBoundary")
    red.delete()
    assert blue.await_running().uuids()


def test_doctor_after_rename(shikiri, spare):
    """kubelet keeps the dropped name nvidia.com/gpu in the capacity for five minutes."""
    spare.as_whole_gpus()
    spare.configure("shared")
    spare.await_offers({"gpu.shared": 8})
    Pod("red", spare, "gpu.shared").await_running()
    assert spare.get()["status"]["capacity"]["nvidia.com/gpu"] == "2"
    assert "SharedDisguised" not in str(shikiri.findings())
    assert "disguised" not in shikiri.node_row(spare)


def test_late_labels(shikiri, spare):
    """The plugin reloads at once, kubelet reports up to 10 s later, and the labels can come later still."""
    spare.as_whole_gpus(4)
    Pod("red", spare, count=2).await_running()
    with spare.holding("labels"):
        spare.await_report()
        spare.configure("disguised")
        until(lambda: len(spare.registered("gpu")) == 16, "the plugin to reload")
        blue = Pod("blue", spare, count=2)
        assert blue.await_verdict() != "bound"
        spare.await_offers({"gpu": 16})
    blue.await_rejection("SharedDisguised")


def test_mig_sharing_change(shikiri, spare):
    spare.reshape("mixed", [a100("1g " * 7)], {"mig-1g.5gb": 7})
    for config, resource, count in (("mixed-shared-slices", "mig-1g.5gb.shared", 14), ("mixed", "mig-1g.5gb", 7)):
        spare.configure(config)
        spare.await_offers({resource: count})
        pod = Pod("red", spare, resource).await_running()
        # The pod did not have to wait for kubelet to drop the other name.
        capacity = spare.get()["status"]["capacity"]
        assert (capacity["nvidia.com/mig-1g.5gb"], capacity["nvidia.com/mig-1g.5gb.shared"]) == ("7", "14")
        pod.delete()
        pod.await_gone()


def test_two_models(shikiri, spare):
    """GPU Feature Discovery describes only one of them."""
    spare.reshape("whole", [a100(), T4], {"gpu": 2})
    assert spare.labels()["nvidia.com/gpu.count"] == "1"
    Pod("red", spare).await_rejection("NodeInconsistent")
    assert "shared" not in shikiri.node_row(spare)
    assert "model" in str([finding for finding in shikiri.findings() if spare.name in str(finding)])


@pytest.fixture
def xid(spare):
    path = spare.directory / "mock/xid"
    yield path
    path.unlink(missing_ok=True)
    spare.shape = None


def test_failed_gpu_is_reported(shikiri, spare, xid):
    spare.as_whole_gpus()
    xid.write_text("0 79")
    spare.await_offers({"gpu": 1})
    assert [uuid.split("-")[2] for uuid in Pod("red", spare).await_running().uuids()] == ["0001"]
    assert spare.name in str(shikiri.findings())
    assert "1 unhealthy" in shikiri.node_row(spare)


def test_compute_instances_are_reported(shikiri, spare):
    spare.reshape("single", [a100("1c.3g " * 6)], {"gpu": 6})
    Pod("red", spare).await_rejection("ProfileUnknown")
    assert spare.name in str(shikiri.findings())
    assert "6 of unknown size" in shikiri.node_row(spare)
