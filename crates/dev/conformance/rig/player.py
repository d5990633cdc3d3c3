"""Plays the clients and the script of a scenario against a real cluster."""

import collections
import contextlib
import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from signal import SIGCONT, SIGSTOP
from typing import TypeVar

from rig.cluster import NODES, Cluster, Session
from rig.network import Link
from rig.plan import Client, Entry, Event, Log, Places, Step, key_of

T = TypeVar("T")


class Player:
    """The node that leads at the start is the scenario's `L`. With many leaders, regions have the names of `NODES`."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.leader = cluster.leader()
        followers = [node for node in NODES if node != self.leader]
        self.nodes = dict(zip(("L", "F1", "F2"), (self.leader, *followers), strict=True))
        self.nodes |= {name: name for name in cluster.commands}
        self.clients = [RealClient(self, client) for client in cluster.scenario["clients"]]
        self.began = time.monotonic()

    def play(self) -> Log:
        self.began = time.monotonic()
        parts = [in_background(self._follow_script), *(in_background(client.play) for client in self.clients)]
        done, _ = wait(parts, self.cluster.scenario["limits"]["time_ms"] / 1000)
        log = {client.name: list(client.entries) for client in self.clients}
        for part in done:
            part.result()
        return log

    def now_ms(self) -> float:
        return round((time.monotonic() - self.began) * 1000, 1)

    def _follow_script(self) -> None:
        for event in sorted(self.cluster.scenario.get("script", []), key=lambda event: event["at_ms"]):
            at_ms = event["at_ms"] + random.uniform(0, event.get("within_ms", 0))
            time.sleep(max(0, at_ms - self.now_ms()) / 1000)
            self._carry_out(event)

    def _carry_out(self, event: Event) -> None:
        network = self.cluster.network
        if event.get("crash", event.get("restart")) in ("manager 2", "manager 3"):
            # One server stands for all managers.
            pass
        elif "crash" in event:
            self.cluster.kill(self.nodes[event["crash"]])
        elif "restart" in event:
            self.cluster.start(self.nodes[event["restart"]])
            for client in self.clients:
                client.sessions.pop(self.nodes[event["restart"]], None)
        elif "pause" in event:
            self.cluster.signal(self.nodes[event["pause"]], SIGSTOP)
        elif "resume" in event:
            self.cluster.signal(self.nodes[event["resume"]], SIGCONT)
        elif "promote" in event:
            self.cluster.promote(self.nodes[event["promote"]])
        elif "cut" in event:
            network.cut |= self._links(event["cut"], event.get("from"))
        elif "heal" in event:
            network.cut -= self._links(event["heal"], event.get("from"))
        elif "slow" in event:
            network.slower_s |= dict.fromkeys(self._links(event["slow"], event.get("from")), event["by_ms"] / 1000)
        elif "set" in event:
            for pointer, value in event["set"].items():
                self.cluster.change(pointer, value)
        else:
            raise NotImplementedError(f"the rig can't play {event}")

    def _links(self, near: Places, far: Places | None) -> set[Link]:
        def named(places: Places) -> set[str]:
            return {self.nodes.get(name, name) for name in ([places] if isinstance(places, str) else places)}

        everybody = {*self.cluster.commands, *(client.name for client in self.clients)}
        others = everybody - named(near) if far is None else named(far)
        return {frozenset((one, other)) for one in named(near) for other in others}


class RealClient:
    """It behaves as a simulated one: one step at a time, no retries, and after a failure it asks who leads."""

    def __init__(self, player: Player, client: Client) -> None:
        self.name = client["name"]
        self.entries: list[Entry] = []
        self.sessions = {node: player.cluster.connect(node) for node in NODES}
        self._player = player
        self._steps = client["does"]
        self._region = client.get("region")
        self._leader = player.leader
        self._doubts_leader = False
        scenario = player.cluster.scenario
        self._timeout_s = scenario["network"]["client_timeout_ms"] / 1000
        self._reads_anywhere = scenario.get("reads", {}).get("policy") == "any"
        self._turns: collections.Counter[str] = collections.Counter()

    def play(self) -> None:
        for step in self._steps:
            time.sleep(step.get("wait_ms", 0) / 1000)
            began_ms = self._player.now_ms()
            self.entries.append((began_ms, None, False, None))
            try:
                is_ok, value = True, self._take(step)
            except NotImplementedError:
                raise
            except Exception:
                is_ok, value = False, None
            self._doubts_leader = not is_ok
            self.entries[-1] = (began_ms, self._player.now_ms(), is_ok, value)

    def _take(self, step: Step) -> int | None:
        end = time.monotonic() + self._timeout_s
        if "ask" in step:
            node = self._player.nodes[step["ask"][0]]
        elif pinned := step.get("via", self._region):
            node = self._player.nodes[pinned]
        elif "read" in step and self._reads_anywhere:
            # Equal steps take the nodes in turn. Drawn at random, a few reads would not be spread evenly.
            self._turns[str(step)] += 1
            node = NODES[self._turns[str(step)] % len(NODES)]
        else:
            if self._doubts_leader:
                self._look_for_leader(end - self._timeout_s / 2)
            node = self._leader
        key = key_of(step)
        if "write" in step:
            return self._ask(node, lambda session: session.write(key, step["write"][key]), end)
        if "add" in step:
            return self._ask(node, lambda session: session.add(key, step["add"][key]), end)
        return self._ask(node, lambda session: session.read(key), end)

    def _look_for_leader(self, end: float) -> None:
        """Another node that leads is preferred, because it has replaced the known one."""
        nodes = sorted(filter(self._reaches, NODES), key=lambda node: node == self._leader)
        while time.monotonic() < end:
            for node in nodes:
                with contextlib.suppress(Exception):
                    if self._ask(node, lambda session: session.leads(), end):
                        self._leader = node
                        return
            time.sleep(0.05)

    def _reaches(self, node: str) -> bool:
        return frozenset((self.name, node)) not in self._player.cluster.network.cut

    def _ask(self, node: str, request: Callable[[Session], T], end: float) -> T:
        """A session that fails or gets no answer is given up. The server may go on with its request."""
        if not self._reaches(node):
            time.sleep(max(0, end - time.monotonic()))
            raise TimeoutError
        known = self.sessions.pop(node, None)

        def connect_and_ask() -> tuple[Session, T]:
            session = known or self._player.cluster.connect(node)
            return session, request(session)

        self.sessions[node], answer = in_background(connect_and_ask).result(end - time.monotonic())
        return answer


def in_background(work: Callable[[], T]) -> Future[T]:
    """Unlike with an executor, nobody waits for the thread at the end: it may be blocked for ever."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future
