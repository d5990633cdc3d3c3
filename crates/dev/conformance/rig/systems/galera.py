"""Three MariaDB servers with Galera."""

import dataclasses
import shutil
from pathlib import Path

from rig.cluster import NODES, Cluster, wait_for
from rig.network import HIDDEN_HOST, HOST
from rig.programs import Package, Program, RigError
from rig.systems.mysql import MySqlSession

INSTALL = "apt-get install mariadb-server galera-4"
PROVIDER = Path("/usr/lib/galera/libgalera_smm.so")
# The `wsrep_sync_wait`.
PRESETS = {"galera": 0, "galera-sync-wait": 1}


class GaleraSession(MySqlSession):
    def __init__(self, port: int, has_transactions: bool) -> None:
        super().__init__(port)
        self._has_transactions = has_transactions

    def write(self, key: str, value: int) -> None:
        """After a conflict, the server tries a single statement again, but not a transaction."""
        if self._has_transactions:
            self.execute("BEGIN")
        super().write(key, value)
        if self._has_transactions:
            self.execute("COMMIT")

    def leads(self) -> bool:
        return self.execute("SHOW STATUS LIKE 'wsrep_local_state_comment'")[0][1] == "Synced"


class Galera(Cluster):
    packages = (Package("mariadbd", "mariadb-server", INSTALL, refuses_root=True),)
    side_by_side = 14

    @classmethod
    def prepare(cls, program: Program, template: Path) -> None:
        installer = shutil.which("mariadb-install-db")
        if installer is None or not PROVIDER.exists():
            raise RigError(f"mariadb-install-db or {PROVIDER} is missing. Run:\n  {INSTALL}")
        options = (*common_options(template), "--auth-root-authentication-method=normal", "--skip-test-db")
        dataclasses.replace(program, path=Path(installer)).run(*options)

    def set_up(self, template: Path) -> None:
        for node in NODES:
            self.network.stand_before(node, self.other_ports[node])
        for node, ist_port, sst_port in zip(NODES, self.spare_ports[:3], self.spare_ports[3:], strict=True):
            shutil.copytree(template, self.folder / node)
            others = ",".join(f"{HOST}:{port}" for other, port in self.other_ports.items() if other != node)
            listens = f"gmcast.listen_addr=tcp://{HIDDEN_HOST}:{self.other_ports[node]}"
            self.commands[node] = [
                *common_options(self.folder / node),
                f"--port={self.ports[node]}",
                f"--bind-address={HOST}",
                f"--socket={self.folder / node}.sock",
                "--binlog-format=ROW",
                "--wsrep-on=ON",
                f"--wsrep-provider={PROVIDER}",
                f"--wsrep-provider-options={listens};ist.recv_addr={HOST}:{ist_port};gcache.size=8M",
                f"--wsrep-node-name={node}",
                f"--wsrep-node-address={HOST}",
                f"--wsrep-cluster-address=gcomm://{'' if node == NODES[0] else others}",
                f"--wsrep-sync-wait={PRESETS[self.scenario['preset']]}",
                f"--wsrep-sst-receive-address={HOST}:{sst_port}",
            ]
            self.program.own(self.folder / node)
            self.start(node)
            wait_for("a member", lambda node=node: self.connect(node).leads())
        self.connect(NODES[0]).create_table(self.keys)
        for node in NODES:
            wait_for("the table", lambda node=node: self.connect(node).read(self.keys[-1]) is None)

    def connect(self, node: str) -> GaleraSession:
        return GaleraSession(self.ports[node], not self.scenario.get("protocol", {}).get("retries_conflicts"))


def common_options(data: Path) -> list[str]:
    small = ["--innodb-buffer-pool-size=32M", "--innodb-log-file-size=8M"]
    return ["--no-defaults", f"--datadir={data}", *small]
