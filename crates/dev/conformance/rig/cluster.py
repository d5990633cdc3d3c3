"""What all real clusters have in common: three server processes, and the network between them."""

import contextlib
import itertools
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path
from signal import SIGKILL
from typing import ClassVar, TypeVar

import psutil

from rig.network import Network
from rig.plan import Scenario, keys_of
from rig.programs import Package, Program, RigError

NODES = ("n0", "n1", "n2")
# How many ports a cluster gets for its servers.
PORTS = 12

T = TypeVar("T")


class Session(ABC):
    """One client's connection to one node. Each method raises an exception if the server says no."""

    @abstractmethod
    def read(self, key: str) -> int | None: ...

    @abstractmethod
    def write(self, key: str, value: int) -> None: ...

    def add(self, key: str, amount: int) -> None:
        raise NotImplementedError("this system has no addition")

    @abstractmethod
    def leads(self) -> bool:
        """Whether the node considers itself the leader."""


class Cluster(ABC):
    """Clients use `ports`. Servers reach one another only through `network`."""

    packages: ClassVar[tuple[Package, ...]]
    """Its programs, the server first."""
    side_by_side: ClassVar[int]
    """How many clusters two cores can keep running without slowing them."""

    def __init__(self, program: Program, scenario: Scenario, folder: Path, ports: list[int]) -> None:
        self.program = program
        self.scenario = scenario
        self.keys = keys_of(scenario)
        self.folder = folder
        self.ports = dict(zip(NODES, ports[:3], strict=True))
        self.other_ports = dict(zip(NODES, ports[3:6], strict=True))
        self.spare_ports = ports[6:]
        self.network = Network(scenario["network"]["peer_ms"] / 1000, self._owner_of)
        self.commands: dict[str, list[object]] = {}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    @classmethod  # noqa: B027
    def prepare(cls, program: Program, template: Path) -> None:
        """Makes an empty database in `template`, if that takes so long that all clusters should copy it."""

    @abstractmethod
    def set_up(self, template: Path) -> None:
        """Starts the servers with the settings of the preset, and waits until they replicate."""

    @abstractmethod
    def connect(self, node: str) -> Session: ...

    def promote(self, node: str) -> None:
        raise NotImplementedError("this system chooses its own leader")

    def change(self, pointer: str, value: int) -> None:
        """Does what `set` does in a script."""
        raise NotImplementedError(f"this system can't change {pointer}")

    def leader(self) -> str:
        return wait_for("a leader", lambda: next((node for node in NODES if self.connect(node).leads()), None))

    def program_of(self, name: str) -> Path:
        return self.program.path

    def start(self, name: str) -> None:
        command = [str(word) for word in (self.program_of(name), *self.commands[name])]
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.folder, user=self.program.user
            )

    def roots_of(self, name: str) -> list[int]:
        """The processes from which all others of a server descend."""
        return [self.processes[name].pid]

    def signal(self, name: str, number: int) -> None:
        """Sends a signal to a server and all its children."""
        for root in self.roots_of(name):
            with contextlib.suppress(psutil.NoSuchProcess):
                parent = psutil.Process(root)
                # While it stands still, it can't start another child.
                parent.suspend()
                for process in (*parent.children(recursive=True), parent):
                    with contextlib.suppress(psutil.NoSuchProcess):
                        process.send_signal(number)

    def kill(self, name: str) -> None:
        self.signal(name, SIGKILL)
        self.processes.pop(name).wait()

    def stop(self) -> None:
        for name in list(self.processes):
            self.kill(name)

    def _owner_of(self, port: int) -> str | None:
        """Each look at a process is slow, so children come last."""
        for of_children, name in itertools.product((False, True), list(self.processes)):
            with contextlib.suppress(psutil.Error, KeyError):
                roots = [psutil.Process(root) for root in self.roots_of(name)]
                processes = [child for root in roots for child in root.children()] if of_children else roots
                if any(has_port(process, port) for process in processes):
                    return name
        return None


def has_port(process: psutil.Process, port: int) -> bool:
    with contextlib.suppress(psutil.Error):
        return any(connection.laddr and connection.laddr.port == port for connection in process.net_connections("tcp"))
    return False


def wait_for(what: str, look: Callable[[], T | None], seconds: float = 180) -> T:
    """Looks until the answer is true. A server that is still starting may raise anything."""
    end, error = time.monotonic() + seconds, None
    while time.monotonic() < end:
        try:
            if found := look():
                return found
        except Exception as raised:
            error = raised
        time.sleep(0.5)
    raise RigError(f"waited {seconds} s for {what}" + (f": {error}" if error else ""))
