"""What a CRUSH rule needs and lacks, as part of the placement model."""

from typing import Any, Dict, List, Mapping, Optional


class RuleLevel:
    """One step of a CRUSH rule that chooses buckets or OSDs."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.root: str = data["root"]
        """The bucket that the rule takes."""
        self.device_class: str = data["device_class"]
        """The class that the rule takes; empty for all classes."""
        self.type: str = data["type"]
        """The type that the step chooses, such as `host` or `osd`."""
        self.shards: int = data["shards"]
        """The number of shards that it places."""
        self.max_shards: int = data["max_shards"]
        """How many of them it puts in one item."""
        self.needed: int = data["needed"]
        """The number of items that it needs below the root."""
        self.weights: Dict[str, float] = data["weights"]
        """By name, the items that have usable OSDs, with the CRUSH weight of those."""
        self.rarest: Optional[str] = data["rarest"]
        """The item that an attempt finds least often; None if there is none."""
        self.rarest_chance: float = data["rarest_chance"]
        """The chance of that, from 0 to 1."""


class RuleShortage:
    """A bucket that has too few usable items for a step of a CRUSH rule."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.root: str = data["root"]
        """The bucket that the rule takes."""
        self.device_class: str = data["device_class"]
        """The class that the rule takes; empty for all classes."""
        self.type: str = data["type"]
        """The type that the step chooses, such as `host` or `osd`."""
        self.bucket: str = data["bucket"]
        """The type and name of the bucket, such as `rack r1`."""
        self.needed: int = data["needed"]
        """The number of items that the step needs in it."""
        self.usable: List[str] = data["usable"]
        """The names of the items that it finds."""
        self.excluded: List[List[int]] = data["excluded"]
        """For each other item that has such OSDs, those that are out or have no weight."""


class RuleNeeds:
    """What a CRUSH rule needs for a pool, and what it lacks. An OSD is usable if it is in and has weight."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.chosen: int = data["chosen"]
        """The number of OSDs that the rule would choose in a large cluster, up to the size of the pool."""
        self.levels: List[RuleLevel] = [RuleLevel(item) for item in data["levels"]]
        """The steps that choose, in their order."""
        self.shortage: Optional[RuleShortage] = RuleShortage(data["shortage"]) if data["shortage"] else None
        """The first shortage; None if there are enough usable OSDs, whichever buckets CRUSH picks."""
        self.can_rebuild: bool = data["can_rebuild"]
        """Whether there would be no shortage if all OSDs that are down were out."""
        self.tries: int = data["tries"]
        """The number of attempts after which CRUSH gives up."""
        self.tries_step: Optional[str] = data["tries_step"]
        """The step that sets this number; None if it is the tunable `choose_total_tries`."""
