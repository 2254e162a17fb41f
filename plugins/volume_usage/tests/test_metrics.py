import unittest
from unittest import mock

from test_accounting import image
from volume_usage import metrics
from volume_usage.bounds import Cause
from volume_usage.volume import Owner, Role, Volume


class FakeGauge:
    def __init__(self):
        self.series = set()

    def labels(self, **labels):
        self.series.add(frozenset(labels.items()))
        return mock.Mock()

    def remove(self, **labels):
        self.series.discard(frozenset(labels.items()))


class SeriesTests(unittest.TestCase):
    def test_a_helper_image_has_its_claim_only_in_a_series_of_its_own(self):
        gauges = {name: FakeGauge() for name in ("USED", "SIZE", "SNAPSHOTS", "MEASURED", "CLAIM", "HELPER")}
        with mock.patch.multiple(metrics, _volumes=set(), _claims={}, **gauges):
            for claim in ("old", "orders"):
                helper = Volume("snap", Owner("shop"), 0, 10, 1, role=Role.SNAPSHOT, created_for=Owner("shop", claim, "pvc-1"))
                metrics.publish("rbd", "kube", helper)

            image = {"kind": "rbd", "pool": "kube", "name": "snap"}
            self.assertEqual([{**image, "pvc_namespace": "shop", "pvc": "", "pv": ""}], list(map(dict, gauges["SIZE"].series)))
            self.assertEqual([{**image, "owner_namespace": "shop", "owner_pvc": "orders", "owner_pv": "pvc-1"}],
                             list(map(dict, gauges["HELPER"].series)))
            self.assertEqual(set(), gauges["CLAIM"].series)
            metrics.remove("rbd", "kube", helper)
            self.assertEqual(set(), gauges["HELPER"].series)

    def test_an_upper_bound_has_one_series_with_its_current_causes(self):
        gauges = {name: FakeGauge() for name in ("USED", "SIZE", "SNAPSHOTS", "MEASURED", "CLAIM", "UPPER_BOUND")}

        def causes_after(change, volume):
            change("rbd", "kube", volume)
            return [dict(labels)["cause"] for labels in gauges["UPPER_BOUND"].series]

        with mock.patch.multiple(metrics, _volumes=set(), _claims={}, _causes={}, **gauges):
            self.assertEqual(["not_sampled"], causes_after(metrics.publish, image("a", 8, data_cause=Cause.NOT_SAMPLED)))
            self.assertEqual([], causes_after(metrics.publish, image("a", 8)))
            self.assertEqual(["sparse"], causes_after(metrics.publish, image("a", 8, data_cause=Cause.SPARSE)))
            self.assertEqual(["clones,snapshots"], causes_after(metrics.publish, image("a", 8, 4, has_clones=True)))
            self.assertEqual([], causes_after(metrics.remove, image("a", 8)))

    def test_claim_series_give_way_to_the_series_of_volumes(self):
        gauges = {name: FakeGauge() for name in ("USED", "SIZE", "SNAPSHOTS", "MEASURED", "CLAIM")}
        volumes = [image(f"csi-vol-{number}", 1, measured_at=1.0) for number in range(10)]
        with mock.patch.multiple(metrics, _MAX_SERIES=42, _volumes=set(), _claims={}, create=True, **gauges):
            for volume in volumes[:8]:
                metrics.publish("rbd", "kube", volume)
            self.assertEqual(8, len(gauges["CLAIM"].series))

            for volume in volumes:
                metrics.publish("rbd", "kube", volume)
                self.assertLessEqual(sum(len(gauge.series) for gauge in gauges.values()), 42)
            self.assertEqual((10, 2), (len(gauges["USED"].series), len(gauges["CLAIM"].series)))

            for volume in volumes[8:]:
                metrics.remove("rbd", "kube", volume)
            for volume in volumes[:8]:
                metrics.publish("rbd", "kube", volume)
            self.assertEqual(8, len(gauges["CLAIM"].series))
