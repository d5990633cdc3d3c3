"""Three PostgreSQL servers under Patroni. One etcd, as far away as a peer, stands for the scenario's managers."""

import contextlib
import json
import shutil
from pathlib import Path

from rig.cluster import NODES, wait_for
from rig.network import HOST
from rig.programs import Package
from rig.systems.etcd import Etcd, EtcdSession, url
from rig.systems.postgresql import PRIMARY, SMALL, STANDBYS, PostgreSql

STORE = "manager"
INSTALL = "/usr/bin/python3 -m venv {folder} && {folder}/bin/pip install 'patroni[etcd3,psycopg3]'"

# By the scenario's rule for "done".
MODES = {
    "async": {},
    "semi_sync": {"synchronous_mode": True},
    "quorum": {"synchronous_mode": "quorum", "synchronous_mode_strict": True},
}


class Patroni(PostgreSql):
    packages = (Package("patroni", "patroni", INSTALL, refuses_root=True), *PostgreSql.packages, *Etcd.packages)
    side_by_side = 9

    def set_up(self, template: Path) -> None:
        clients, peers = map(url, self.spare_ports[:2])
        self.commands[STORE] = [
            f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
        ]
        mode = MODES[self.scenario.get("protocol", {}).get("ack", {}).get("mode", "async")]
        for node in NODES:
            shutil.copytree(template, self.folder / node)
            cluster = {"bootstrap": {"dcs": {"postgresql": {"use_pg_rewind": True}, **mode}}}
            (self.folder / f"{node}.yml").write_text(json.dumps(self._configuration(node) | cluster))
            self.commands[node] = [f"{node}.yml"]
        self.program.own(self.folder)
        self.start(STORE)
        wait_for("the store", lambda: EtcdSession(self.spare_ports[0], False).leads())
        self.start(PRIMARY)
        wait_for("the primary", lambda: self.connect(PRIMARY).leads())
        for node in STANDBYS:
            self.start(node)
        self.create_table()
        if mode:
            waits = "SELECT 1 FROM pg_stat_replication WHERE sync_state <> 'async'"
            wait_for("a synchronous standby", lambda: self.connect(PRIMARY).connection.execute(waits).fetchall())

    def _configuration(self, node: str) -> dict[str, object]:
        def addresses(port: int) -> dict[str, str]:
            return {"listen": f"{HOST}:{port}", "connect_address": f"{HOST}:{self.network.proxy(node, port)}"}

        store = self.network.proxy(STORE, self.spare_ports[0], source=node)
        return {
            "scope": "test",
            "name": node,
            "restapi": addresses(self.other_ports[node]),
            "etcd3": {"hosts": f"{HOST}:{store}", "use_proxies": True},
            "watchdog": {"mode": "off"},
            "postgresql": {
                **addresses(self.ports[node]),
                "data_dir": str(self.folder / node),
                "bin_dir": str(self.program.others["postgres"].parent),
                "pgpass": str(self.folder / f"{node}.pgpass"),
                "authentication": {role: {"username": "postgres"} for role in ("superuser", "replication")},
                "parameters": SMALL,
            },
        }

    def program_of(self, name: str) -> Path:
        return self.program.others["etcd"] if name == STORE else self.program.path

    def roots_of(self, name: str) -> list[int]:
        """PostgreSQL is no child of the Patroni that starts it."""
        roots = super().roots_of(name)
        with contextlib.suppress(OSError, IndexError):
            roots.append(abs(int((self.folder / name / "postmaster.pid").read_text().split()[0])))
        return roots

    def promote(self, node: str) -> None:
        self.program.run(
            "-c", self.folder / f"{node}.yml", "switchover", "--force", "--candidate", node, tool="patronictl"
        )
