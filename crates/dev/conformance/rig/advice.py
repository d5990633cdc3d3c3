"""Applies each advised `synchronous_standby_names` to three real servers, and commits before and after a failover."""

import argparse
import contextlib
import itertools
import json
import re
import shutil
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import psycopg

from rig import programs
from rig.__main__ import free_ports, make_folder, run_command
from rig.cluster import NODES, PORTS, wait_for
from rig.network import HOST
from rig.plan import Scenario
from rig.programs import Program, RigError
from rig.systems.postgresql import SMALL, PostgreSql

FORMAT_VERSION = 1
# A commit that takes longer counts as hanging.
PATIENCE_S = 5

IDLE: Scenario = {
    "preset": "postgresql",
    "network": {"peer_ms": 0, "replication_lag_ms": 0, "client_timeout_ms": 0},
    "clients": [],
    "limits": {"time_ms": 0},
}


@dataclass(frozen=True)
class Setup:
    """What a reader of one advice configures."""

    conf: str
    """Lines for each server's `postgresql.conf`."""
    application_names: list[str] | None
    """One for each server, or `None` for PostgreSQL's default."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--incidents", type=Path, required=True, help="a folder of scenarios with three servers")
    parser.add_argument("--cli", type=Path, required=True, help="the program replicascope")
    parser.add_argument("--servers", type=Path, required=True, help="the folder with the servers' packages")
    parser.add_argument("--out", type=Path, required=True, help="the file for the results")
    arguments = parser.parse_args()
    program = programs.find(PostgreSql.packages[0], arguments.servers)
    program = replace(program, others={"postgres": program.path})
    incidents = arguments.incidents.glob("*.replicascope")
    advice = sorted({how for incident in incidents for how in advised(arguments.cli, incident)})
    if not advice:
        raise RigError("these incidents get no advice with synchronous_standby_names")
    trials = [(how, None, as_advised(how)) for how in advice]
    trials += [(advice[-1], omitted, setup) for omitted, setup in controls(as_advised(advice[-1]))]

    results, ports = [], free_ports()
    with tempfile.TemporaryDirectory(prefix="conformance-") as scratch:
        template = Path(scratch) / "template"
        make_folder(template, program)
        PostgreSql.prepare(program, template)
        for how, omitted, setup in trials:
            before, after = commits_around_failover(program, setup, template, ports)
            results.append({"advice": how, "omitted": omitted, "commits_before": before, "commits_after": after})
            print(json.dumps(results[-1]), flush=True)
    record = {"version": FORMAT_VERSION, "server": program.version, "trials": results}
    arguments.out.write_text(json.dumps(record, indent=2) + "\n")
    if not all(it["omitted"] or (it["commits_before"] and it["commits_after"]) for it in results):
        raise RigError("with an advised setting, a commit hangs")


def advised(cli: Path, incident: Path) -> list[str]:
    done = subprocess.run([cli, "fixes", incident, "--json"], capture_output=True, text=True)
    if done.returncode != 0:
        raise RigError(done.stderr)
    fixes = itertools.chain.from_iterable(json.loads(done.stdout)["tried"].values())
    # A pair only repeats its halves.
    texts = (real["how"] or "" for fix in fixes if "+" not in fix["fix"]["id"] for real in fix["in_system"])
    return [how for how in texts if "synchronous_standby_names" in how]


def as_advised(how: str) -> Setup:
    """The settings are copied as they are. The servers get names only if the advice asks for that."""
    conf = "\n".join(re.findall(r"\w+ = (?:'[^']*'|\w+)", how))
    names = [name.strip('"') for name in conf.partition("(")[2].partition(")")[0].split(", ")]
    return Setup(conf, names if "application_name" in how else None)


def controls(setup: Setup) -> list[tuple[str, Setup]]:
    """The advice without one of its parts. These show that the check can fail."""
    return [
        ("`application_name`", replace(setup, application_names=None)),
        ("the first primary", replace(setup, conf=re.sub(r"\([^,]*, ", "(", setup.conf))),
    ]


def commits_around_failover(program: Program, setup: Setup, template: Path, ports: Iterator[int]) -> tuple[bool, bool]:
    own_ports = list(itertools.islice(ports, PORTS))
    folder = template.with_name(str(own_ports[0]))
    make_folder(folder, program)
    cluster = AdvisedCluster(program, folder, own_ports, setup)
    try:
        cluster.set_up(template)
        before = cluster.commits(NODES[0])
        cluster.fail_over(NODES[0], NODES[1])
        return before, cluster.commits(NODES[1])
    finally:
        cluster.stop()


class AdvisedCluster(PostgreSql):
    def __init__(self, program: Program, folder: Path, ports: list[int], setup: Setup) -> None:
        super().__init__(program, IDLE, folder, ports)
        self.setup = setup

    def set_up(self, template: Path) -> None:
        for node in NODES:
            shutil.copytree(template, self.folder / node)
            settings = {"port": self.ports[node], "listen_addresses": HOST, **SMALL}
            self.commands[node] = ["-D", node, *(f"--{name}={value}" for name, value in settings.items())]
            self.configure(node, self.setup.conf)
        self.program.own(self.folder)
        self.start(NODES[0])
        self.follow(NODES[0])

    def configure(self, node: str, lines: str) -> None:
        with (self.folder / node / "postgresql.conf").open("a") as conf:
            conf.write(lines + "\n")

    def follow(self, primary: str) -> None:
        """Starts the other two servers as its standbys, and waits until they stream."""
        wait_for("the primary", lambda: self.connect(primary).leads())
        for index, node in enumerate(NODES):
            if node != primary:
                names = self.setup.application_names
                name = f" application_name=''{names[index]}''" if names else ""
                self.configure(node, f"primary_conninfo = 'host={HOST} port={self.ports[primary]} user=postgres{name}'")
                (self.folder / node / "standby.signal").touch()
                self.start(node)
        connection, query = (
            self.connect(primary).connection,
            "SELECT FROM pg_stat_replication WHERE state = 'streaming'",
        )
        wait_for("two standbys", lambda: connection.execute(query).rowcount == 2)

    def fail_over(self, old: str, new: str) -> None:
        """The old primary shuts down cleanly, so that it can follow without being rewound."""
        for node in (old, *(it for it in NODES if it not in (old, new))):
            self.processes[node].send_signal(signal.SIGINT)
            self.processes.pop(node).wait()
        self.promote(new)
        self.follow(new)

    def commits(self, primary: str) -> bool:
        """A timeout in the server would not do: a commit whose wait is cancelled still reports success."""
        connection, done = self.connect(primary).connection, threading.Event()

        def commit() -> None:
            with contextlib.suppress(psycopg.OperationalError):
                connection.execute(f"CREATE TABLE written_at_{primary} ()".encode())
                done.set()

        threading.Thread(target=commit, daemon=True).start()
        return done.wait(PATIENCE_S)


if __name__ == "__main__":
    run_command(main)
