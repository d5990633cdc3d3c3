"""The part of a scenario that the rig can play, as `conformance plan` prints it."""

from typing import Literal, NotRequired, TypedDict


class Step(TypedDict, total=False):
    wait_ms: int
    write: dict[str, int]
    add: dict[str, int]
    read: list[str]
    ask: list[str]
    via: str


class Client(TypedDict):
    name: str
    does: list[Step]
    region: NotRequired[str]


Places = str | list[str]

# `from` is a keyword, so this one can't be a class.
Event = TypedDict(
    "Event",
    {
        "at_ms": int,
        "within_ms": int,
        "crash": str,
        "restart": str,
        "pause": str,
        "resume": str,
        "promote": str,
        "cut": Places,
        "heal": Places,
        "slow": Places,
        "from": Places,
        "by_ms": int,
        "set": dict[str, int],
    },
    total=False,
)


class Delays(TypedDict):
    peer_ms: float
    replication_lag_ms: float
    client_timeout_ms: float


class Reads(TypedDict, total=False):
    policy: Literal["leader", "any"]
    leader: str


class Limits(TypedDict):
    time_ms: int


class Protocol(TypedDict, total=False):
    """The settings of a real system that no preset stands for."""

    ack: dict[str, str]
    retries_conflicts: bool


class Scenario(TypedDict):
    preset: str
    protocol: NotRequired[Protocol]
    network: Delays
    reads: NotRequired[Reads]
    clients: list[Client]
    script: NotRequired[list[Event]]
    limits: Limits


class Experiment(TypedDict):
    id: str
    runs: int
    idle: bool
    scenario: Scenario


# When a step began and ended in ms, whether it succeeded, and what it read.
Entry = tuple[float, float | None, bool, int | None]
# The entries of each client.
Log = dict[str, list[Entry]]


def key_of(step: Step) -> str:
    return next(iter(step.get("write") or step.get("add") or step["read"]))


def keys_of(scenario: Scenario) -> list[str]:
    return sorted({key_of(step) for client in scenario["clients"] for step in client["does"]})
