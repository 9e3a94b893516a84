"""Decides which unit starts when. It starts no process, and reads no clock."""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from units import Outcome, Preparation, Sharing, Unit


@dataclass(frozen=True)
class Deadline:
    # Since the start of the run.
    seconds: float = math.inf
    # By the unit's name. A unit that has never run is expected to fit.
    expected_seconds: Mapping[str, float] = field(default_factory=dict)
    # Whether optional checks that still run at the deadline are stopped.
    is_strict: bool = False

    def admits(self, unit: Unit, now_seconds: float) -> bool:
        return now_seconds + self.expected_seconds.get(unit.name, 0) < self.seconds


class Schedule:
    """Units start in the given order, as far as their needs and their sharing allow.

    Required units run whatever the time is. Optional units start only after all required ones
    have started, and only if they should end before the deadline.
    """

    def __init__(
        self, required: list[Unit], optional: list[Unit], deadline: Deadline, processors_count: int
    ) -> None:
        self.running: list[Unit] = []
        self._required, self._optional = list(required), list(optional)
        self._deadline, self._processors_count = deadline, processors_count
        self._started_optional: list[Unit] = []
        self._outcomes: dict[Unit, Outcome] = {}

    @property
    def waiting(self) -> list[Unit]:
        return self._required + self._optional

    def start_next(self, now_seconds: float) -> Unit | None:
        self._prefer_full_versions(now_seconds)
        # Later units must not overtake one that waits for room, or it might wait for all of them.
        is_foreground_held = False
        for unit in self._ready(self._candidates(now_seconds)):
            is_held = is_foreground_held and unit.sharing is not Sharing.BACKGROUND
            if self._has_room(unit) and not is_held:
                self._start(unit)
                return unit
            if unit.sharing is Sharing.ALONE:
                return None
            is_foreground_held |= unit.sharing is not Sharing.BACKGROUND
        return None

    def finish(self, unit: Unit, outcome: Outcome) -> None:
        self.running.remove(unit)
        self._outcomes[unit] = outcome

    def is_over(self, now_seconds: float) -> bool:
        """Whether there is no check to wait for. The caller then stops what still runs."""
        awaited = {unit for unit in self.running if not isinstance(unit, Preparation)}
        if self._deadline.is_strict and now_seconds >= self._deadline.seconds:
            awaited -= set(self._started_optional)
        return not awaited and not self._candidates(now_seconds)

    def _start(self, unit: Unit) -> None:
        self.running.append(unit)
        if unit in self._required:
            self._required.remove(unit)
        elif unit in self._optional:
            self._optional.remove(unit)
            self._started_optional.append(unit)

    def _candidates(self, now_seconds: float) -> list[Unit]:
        units = self._required or [
            unit for unit in self._optional if self._deadline.admits(unit, now_seconds)
        ]
        return [unit for unit in units if self._is_possible(unit)]

    def _is_possible(self, unit: Unit) -> bool:
        outcome = self._outcomes.get(unit, Outcome.PASSED)
        return outcome is Outcome.PASSED and all(map(self._is_possible, unit.needs))

    def _is_prepared(self, unit: Unit) -> bool:
        return all(self._outcomes.get(need) is Outcome.PASSED for need in unit.needs)

    def _ready(self, units: Iterable[Unit]) -> Iterator[Unit]:
        """The units that could start, with their preparations in place of those that lack one."""
        for unit in units:
            if not self._is_prepared(unit):
                yield from self._ready(unit.needs)
            elif unit not in self.running and unit not in self._outcomes:
                yield unit

    def _prefer_full_versions(self, now_seconds: float) -> None:
        """Running both versions of a unit repeats work. So if its build was ready in the first
        half of the time, as with a warm cache, the full version takes the required one's place."""
        if now_seconds >= self._deadline.seconds / 2:
            return
        for index, unit in enumerate(self._required):
            full = unit.full_version
            if full and full in self._optional and self._is_prepared(full):
                self._optional.remove(full)
                self._required[index] = full

    def _has_room(self, unit: Unit) -> bool:
        others = [other.sharing for other in self.running]
        if Sharing.ALONE in [unit.sharing, *others]:
            return not others
        if unit.sharing is Sharing.BACKGROUND:
            return others.count(Sharing.BACKGROUND) < self._processors_count
        # Shared units mostly wait, so one more runs than there are processors.
        shared_maximum = self._processors_count if unit.sharing is Sharing.SHARED else 0
        return Sharing.EXCLUSIVE not in others and others.count(Sharing.SHARED) <= shared_maximum
