"""A source with two replicas, which follow it by GTID."""

import os
import shutil
from pathlib import Path
from typing import Any

import pymysql

from rig.cluster import NODES, Cluster, Session, wait_for
from rig.network import HOST
from rig.programs import Package, Program

SOURCE, *REPLICAS = NODES

# The `rpl_semi_sync_source_wait_point`, if the source waits at all.
PRESETS = {"mysql": None, "mysql-after-sync": "AFTER_SYNC", "mysql-after-commit": "AFTER_COMMIT"}


class MySqlSession(Session):
    def __init__(self, port: int, host: str = HOST) -> None:
        self._connection = pymysql.connect(host=host, port=port, user="root", autocommit=True, ssl_disabled=True)

    def execute(self, statement: str, *values: object) -> tuple[tuple[Any, ...], ...]:
        with self._connection.cursor() as cursor:
            cursor.execute(statement, values)
            return cursor.fetchall()

    def read(self, key: str) -> int | None:
        return self.execute("SELECT v FROM test.kv WHERE k = %s", key)[0][0]

    def write(self, key: str, value: int) -> None:
        self.execute("UPDATE test.kv SET v = %s WHERE k = %s", value, key)

    def add(self, key: str, amount: int) -> None:
        self.execute("UPDATE test.kv SET v = coalesce(v, 0) + %s WHERE k = %s", amount, key)

    def create_table(self, keys: list[str]) -> None:
        self.execute("CREATE DATABASE test")
        self.execute("CREATE TABLE test.kv (k varchar(40) PRIMARY KEY, v bigint)")
        for key in keys:
            self.execute("INSERT INTO test.kv (k) VALUES (%s)", key)

    def leads(self) -> bool:
        return not self.execute("SHOW REPLICA STATUS")


class MySql(Cluster):
    packages = (Package("mysqld", "mysql-server"),)
    side_by_side = 4

    @classmethod
    def prepare(cls, program: Program, template: Path) -> None:
        program.run(*common_options(template), "--initialize-insecure", "--innodb-flush-method=nosync")
        # Without this file, each copy makes up a UUID of its own.
        (template / "auto.cnf").unlink()

    def start_copy(self, node: str, template: Path, *options: str) -> None:
        shutil.copytree(template, self.folder / node)
        self.commands[node] = [
            *common_options(self.folder / node),
            f"--port={self.ports[node]}",
            f"--socket={self.folder / node}.sock",
            "--mysqlx=OFF",
            f"--server-id={NODES.index(node) + 1}",
            "--gtid-mode=ON",
            "--enforce-gtid-consistency=ON",
            *options,
        ]
        self.start(node)

    def set_up(self, template: Path) -> None:
        for node in NODES:
            plugins = "--plugin-load-add=semisync_source.so;semisync_replica.so"
            self.start_copy(node, template, f"--bind-address={HOST}", plugins, "--rpl-semi-sync-replica-enabled=ON")
        sessions = {node: wait_for("a server", lambda node=node: self.connect(node)) for node in NODES}
        source = sessions[SOURCE]
        source.create_table(self.keys)
        if wait_point := PRESETS[self.scenario["preset"]]:
            source.execute("SET GLOBAL rpl_semi_sync_source_wait_point = %s", wait_point)
            source.execute("SET GLOBAL rpl_semi_sync_source_enabled = ON")
        for node in REPLICAS:
            sessions[node].execute(
                "CHANGE REPLICATION SOURCE TO source_host = %s, source_port = %s, source_user = 'root', "
                "source_auto_position = 1, get_source_public_key = 1",
                HOST,
                self.network.proxy(SOURCE, self.ports[SOURCE], source=node),
            )
            sessions[node].execute("START REPLICA")
        for node in REPLICAS:
            wait_for("a replica", lambda node=node: sessions[node].read(self.keys[-1]) is None)

    def connect(self, node: str) -> MySqlSession:
        return MySqlSession(self.ports[node])


def common_options(data: Path) -> list[str]:
    small = ["--innodb-buffer-pool-size=32M", "--innodb-redo-log-capacity=8M"]
    return ["--no-defaults", f"--datadir={data}", *small, *(["--user=root"] if os.geteuid() == 0 else [])]
