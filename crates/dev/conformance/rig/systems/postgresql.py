"""A primary with two streaming standbys."""

import dataclasses
import shutil
import subprocess
from pathlib import Path

import psycopg

from rig.cluster import NODES, Cluster, Session, wait_for
from rig.network import HOST
from rig.programs import Package, Program

PRIMARY, *STANDBYS = NODES

SMALL = {
    "unix_socket_directories": "",
    "shared_buffers": "8MB",
    # Otherwise a killed server leaves files in /dev/shm.
    "dynamic_shared_memory_type": "mmap",
    "wal_keep_size": "64MB",
}

PRESETS = {
    "postgresql": {},
    "postgresql-on": {"synchronous_standby_names": "FIRST 1 (n1, n2)"},
    "postgresql-any-1": {"synchronous_standby_names": "ANY 1 (n1, n2)"},
    "postgresql-remote-apply": {"synchronous_standby_names": "FIRST 1 (n1, n2)", "synchronous_commit": "remote_apply"},
}


class PostgreSqlSession(Session):
    def __init__(self, port: int) -> None:
        self.connection = psycopg.connect(host=HOST, port=port, user="postgres", dbname="postgres", autocommit=True)

    def read(self, key: str) -> int | None:
        return self.connection.execute("SELECT v FROM kv WHERE k = %s", [key]).fetchall()[0][0]

    def write(self, key: str, value: int) -> None:
        self.connection.execute("UPDATE kv SET v = %s WHERE k = %s", [value, key])

    def add(self, key: str, amount: int) -> None:
        self.connection.execute("UPDATE kv SET v = coalesce(v, 0) + %s WHERE k = %s", [amount, key])

    def leads(self) -> bool:
        return not self.connection.execute("SELECT pg_is_in_recovery()").fetchall()[0][0]


class PostgreSql(Cluster):
    packages = (Package("postgres", "postgresql", refuses_root=True),)
    side_by_side = 24

    @classmethod
    def prepare(cls, program: Program, template: Path) -> None:
        postgres = dataclasses.replace(program, path=program.others["postgres"])
        postgres.run("-D", template, "-U", "postgres", "--auth=trust", "--no-sync", "--wal-segsize=1", tool="initdb")

    def set_up(self, template: Path) -> None:
        network = self.scenario["network"]
        for node in NODES:
            shutil.copytree(template, self.folder / node)
            settings = {
                "port": self.ports[node],
                "listen_addresses": HOST,
                **SMALL,
            }
            if node == PRIMARY:
                settings |= PRESETS[self.scenario["preset"]]
            else:
                (self.folder / node / "standby.signal").touch()
                way = self.network.proxy(PRIMARY, self.ports[PRIMARY], source=node)
                settings["primary_conninfo"] = f"host={HOST} port={way} user=postgres application_name={node}"
                if network["replication_lag_ms"] > network["peer_ms"]:
                    # It counts from the commit at the primary, so it is the whole lag.
                    settings["recovery_min_apply_delay"] = f"{network['replication_lag_ms']}ms"
            self.commands[node] = ["-D", node, *(f"--{name}={value}" for name, value in settings.items())]
        self.program.own(self.folder)

        self.start(PRIMARY)
        wait_for("the primary", lambda: self.connect(PRIMARY).leads())
        for node in STANDBYS:
            self.start(node)
        self.create_table()

    def create_table(self) -> None:
        primary = self.connect(PRIMARY).connection
        primary.execute("CREATE TABLE kv (k text PRIMARY KEY, v bigint)")
        primary.execute("INSERT INTO kv (k) SELECT unnest(%s::text[])", [self.keys])
        for node in STANDBYS:
            wait_for("a standby", lambda node=node: self.connect(node).read(self.keys[-1]) is None)

    def connect(self, node: str) -> PostgreSqlSession:
        return PostgreSqlSession(self.ports[node])

    def kill(self, name: str) -> None:
        """A killed server leaves a segment of shared memory behind, which the seventh line of its lock file names."""
        super().kill(name)
        lock = self.folder / name / "postmaster.pid"
        lines = lock.read_text().splitlines() if lock.exists() else []
        for segment in " ".join(lines[6:7]).split()[1:]:
            subprocess.run(["ipcrm", "-m", segment], capture_output=True)

    def promote(self, node: str) -> None:
        self.connect(node).connection.execute("SELECT pg_promote()")
