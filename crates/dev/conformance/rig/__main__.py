"""Plays the plan on the standard input, and saves what was measured."""

import argparse
import contextlib
import dataclasses
import itertools
import json
import os
import random
import signal
import socket
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from rig import measurements, programs
from rig.cluster import PORTS
from rig.network import HOST
from rig.plan import Experiment, Log
from rig.programs import Program, RigError
from rig.run import Run
from rig.systems import SYSTEMS


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", help="systems or single experiments; without any, all")
    parser.add_argument("--servers", type=Path, required=True, help="the folder with the servers' packages")
    parser.add_argument("--out", type=Path, required=True, help="the folder for the measurements")
    arguments = parser.parse_args()
    plan: dict[str, list[Experiment]] = json.load(sys.stdin)
    chosen = choose(plan, arguments.names)
    found = find_programs(list(chosen), arguments.servers)

    began, ports = time.monotonic(), free_ports()
    with tempfile.TemporaryDirectory(prefix="conformance-") as scratch, contextlib.ExitStack() as running:
        # PostgreSQL may run as another user, who has to get to its own folder.
        Path(scratch).chmod(0o711)

        def save(system: str, runs: list[Run]) -> None:
            results: dict[str, list[tuple[Log, float]]] = {}
            for run in runs:
                results.setdefault(run.experiment["id"], []).append(run.result())
            path, planned = arguments.out / f"{system}.json", [it["id"] for it in plan[system]]
            if results:
                measurements.save(path, found[system].version, results, planned)
                print(f"{time.monotonic() - began:4.0f} s  {len(runs)} runs are in {path}", flush=True)

        idle: list[tuple[str, list[Run]]] = []
        for system, experiments in chosen.items():
            folder = Path(scratch) / system
            make_folder(folder / "template", found[system])
            SYSTEMS[system].prepare(found[system], folder / "template")
            for wave in waves(experiments, SYSTEMS[system].side_by_side):
                print(f"{time.monotonic() - began:4.0f} s  starting {len(wave)} clusters of {system}", flush=True)
                runs = play(system, found[system], wave, folder, ports, running)
                save(system, [run for run in runs if not run.experiment["idle"]])
                idle.append((system, [run for run in runs if run.experiment["idle"]]))
        for system, runs in idle:
            save(system, runs)


def choose(plan: dict[str, list[Experiment]], names: list[str]) -> dict[str, list[Experiment]]:
    known = {*plan, *(experiment["id"] for experiments in plan.values() for experiment in experiments)}
    for name in set(names) - known:
        raise RigError(f"{name} is not allowed: {', '.join(SYSTEMS)}, or the id of one of their experiments")
    chosen = {system: [it for it in plan[system] if not names or {system, it["id"]} & {*names}] for system in SYSTEMS}
    return {system: experiments for system, experiments in chosen.items() if experiments}


def find_programs(systems: list[str], servers: Path) -> dict[str, Program]:
    """It names all that are missing, before anything starts."""
    found, missing = {}, []
    for name in systems:
        own: dict[str, Program] = {}
        for package in SYSTEMS[name].packages:
            try:
                own[package.program] = programs.find(package, servers)
            except RigError as error:
                missing.append(f"{name}: {error}")
        if not missing:
            found[name] = dataclasses.replace(next(iter(own.values())), others={it: own[it].path for it in own})
    if missing:
        raise RigError("\n".join(missing))
    return found


def waves(experiments: list[Experiment], size: int) -> list[list[Experiment]]:
    """Groups that are played side by side, with each experiment as often as it runs."""
    groups: list[list[Experiment]] = []
    for experiment in experiments:
        if not groups or len(groups[-1]) + experiment["runs"] > size:
            groups.append([])
        groups[-1] += [experiment] * experiment["runs"]
    return groups


def play(
    system: str,
    program: Program,
    wave: list[Experiment],
    folder: Path,
    ports: Iterator[int],
    running: contextlib.ExitStack,
) -> list[Run]:
    """To start a server takes the whole processor, so nothing is measured until all clusters are ready."""
    runs = []
    for experiment in wave:
        own_ports = list(itertools.islice(ports, PORTS))
        own_folder = folder / str(own_ports[0])
        make_folder(own_folder, program)
        runs.append(Run(SYSTEMS[system], program, experiment, own_folder, own_ports))
        running.callback(runs[-1].stop)
    for run in runs:
        run.wait_until_ready()
    os.sync()
    for run in runs:
        run.play()
    return runs


def make_folder(folder: Path, program: Program) -> None:
    folder.mkdir(mode=0o700, parents=True)
    folder.parent.chmod(0o711)
    program.own(folder)


def free_ports() -> Iterator[int]:
    """They are below those that the system gives to outgoing connections, so they stay free while a server is down."""
    for port in range(random.randrange(15_000, 30_000), 32_768):
        with socket.socket() as probe:
            try:
                probe.bind((HOST, port))
            except OSError:
                continue
        yield port


def interrupt(*_: object) -> None:
    """A second signal must not cut the tidying up short."""
    for number in INTERRUPTIONS:
        signal.signal(number, signal.SIG_IGN)
    sys.exit(130)


INTERRUPTIONS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def run_command(command: Callable[[], None]) -> None:
    """Runs `command` so that a signal still stops the servers, and a `RigError` prints only its message."""
    for interruption in INTERRUPTIONS:
        signal.signal(interruption, interrupt)
    try:
        command()
    except RigError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    run_command(main)
