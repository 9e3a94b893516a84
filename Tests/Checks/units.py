"""A unit is a check of at most about ten minutes, or a build that checks need."""

import enum
from dataclasses import dataclass


class Tier(enum.Enum):
    # CI always runs the unit.
    REQUIRED = "required"
    # CI runs the unit if there is time.
    FURTHER = "further"
    # Only `scripts/test --long` runs the unit.
    LONG = "long"


class Sharing(enum.Enum):
    """What may run beside a unit."""

    # The unit has no timeouts, so it gets only the processor time that all others leave.
    BACKGROUND = enum.auto()
    # The unit mostly waits for nodes, and claims their ports. Several such units run at a time.
    SHARED = enum.auto()
    # The unit asserts times, or does not claim its ports. Only background units run beside it.
    EXCLUSIVE = enum.auto()
    # Nothing runs beside the unit.
    ALONE = enum.auto()


class Outcome(enum.StrEnum):
    PASSED = "passed"
    FAILED = "failed"
    SKIPPED = "skipped"


@dataclass(frozen=True, eq=False)
class Unit:
    name: str
    # A line of bash. It may call the functions of steps.sh.
    command: str
    needs: tuple["Preparation", ...] = ()
    sharing: Sharing = Sharing.ALONE
    tier: Tier = Tier.LONG
    # A unit that checks all that this one does, and more.
    full_version: "Unit | None" = None


class Preparation(Unit):
    """A build or an installation. It runs once in each run that needs it, and may be stopped."""
