"""A master with two replicas, and three Sentinels."""

from dataclasses import dataclass
from pathlib import Path

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from rig.cluster import NODES, Cluster, Session, wait_for
from rig.network import HOST
from rig.programs import Package

MASTER, *REPLICAS = NODES

# For how many replicas a client waits after each write.
PRESETS = {"redis-sentinel": 0, "redis-wait": 1}


@dataclass
class Wait:
    """The arguments of the `WAIT` that follows each write. Without replicas, none follows."""

    replicas: int
    timeout_ms: int = 1000


class RedisSession(Session):
    def __init__(self, port: int, wait: Wait | None = None) -> None:
        # `WAIT` is about the writes of its own connection.
        self.client = redis.Redis(HOST, port, retry=Retry(NoBackoff(), 0), single_connection_client=True, protocol=2)
        self._wait = wait

    def read(self, key: str) -> int | None:
        value = self.client.get(key)
        return None if value is None else int(value)

    def write(self, key: str, value: int) -> None:
        self.client.set(key, value)
        self._wait_for_replicas()

    def add(self, key: str, amount: int) -> None:
        self.client.incrby(key, amount)
        self._wait_for_replicas()

    def leads(self) -> bool:
        return self.client.info("replication")["role"] == "master"

    def _wait_for_replicas(self) -> None:
        if self._wait and self._wait.replicas:
            self.client.wait(self._wait.replicas, self._wait.timeout_ms)


class Redis(Cluster):
    packages = (Package("redis-server", "redis-server"),)
    side_by_side = 14

    def set_up(self, template: Path) -> None:
        self._wait = Wait(PRESETS[self.scenario["preset"]])
        ways = {node: self.network.proxy(node, self.ports[node]) for node in NODES}
        for node in NODES:
            settings = [f"dbfilename {node}.rdb", f"replica-announce-ip {HOST}", f"replica-announce-port {ways[node]}"]
            follows = [] if node == MASTER else [f"replicaof {HOST} {ways[MASTER]}"]
            self._start_with(node, self.ports[node], settings + follows)
        wait_for("the replicas", self._replicas_follow)

        for node, port in self.other_ports.items():
            name = f"sentinel-{node}"
            settings = [
                f"sentinel announce-ip {HOST}",
                f"sentinel announce-port {self.network.proxy(name, port)}",
                f"sentinel monitor main {HOST} {ways[MASTER]} 2",
            ]
            self._start_with(name, port, settings, "--sentinel")
        for port in self.other_ports.values():
            wait_for("the Sentinels", lambda port=port: knows_all(port))

    def connect(self, node: str) -> RedisSession:
        return RedisSession(self.ports[node], self._wait)

    def change(self, pointer: str, value: int) -> None:
        if pointer != "/protocol/ack/k":
            super().change(pointer, value)
        self._wait.replicas = value

    def _start_with(self, name: str, port: int, settings: list[str], *flags: str) -> None:
        # Sentinel rewrites these files, so the settings can't be arguments.
        file = self.folder / f"{name}.conf"
        file.write_text("\n".join((f"bind {HOST}", f"port {port}", *settings, "")))
        self.commands[name] = [file, *flags]
        self.start(name)

    def _replicas_follow(self) -> bool:
        master = self.connect(MASTER).client
        master.set("ready", 1)
        return master.wait(len(REPLICAS), 1000) == len(REPLICAS)


def knows_all(sentinel_port: int) -> bool:
    known = RedisSession(sentinel_port).client.info("sentinel")["master0"]
    return known["slaves"] == 2 and known["sentinels"] == 3
