"""Three members of a MySQL group with one primary."""

import uuid
from pathlib import Path

from rig.cluster import NODES, wait_for
from rig.network import HIDDEN_HOST, HOST
from rig.systems.mysql import MySql, MySqlSession


class GroupSession(MySqlSession):
    def leads(self) -> bool:
        return self._own("member_role") == "PRIMARY"

    def is_online(self) -> bool:
        return self._own("member_state") == "ONLINE"

    def _own(self, column: str) -> str:
        members = "performance_schema.replication_group_members"
        return self.execute(f"SELECT {column} FROM {members} WHERE member_id = @@server_uuid")[0][0]


class GroupReplication(MySql):
    side_by_side = 8

    def set_up(self, template: Path) -> None:
        name, seeds = uuid.uuid4(), ",".join(f"{HOST}:{port}" for port in self.ports.values())
        for node in NODES:
            self.network.stand_before(node, self.ports[node])
            self.start_copy(
                node,
                template,
                f"--bind-address={HIDDEN_HOST}",
                f"--report-host={HOST}",
                "--plugin-load-add=group_replication.so",
                f"--group-replication-group-name={name}",
                # The other stack listens on all addresses of the machine, which leaves none for a proxy.
                "--group-replication-communication-stack=MYSQL",
                f"--group-replication-local-address={HOST}:{self.ports[node]}",
                f"--group-replication-group-seeds={seeds}",
                "--group-replication-recovery-get-public-key=ON",
                "--group-replication-start-on-boot=OFF",
            )
            # After a restart it tries to join, as it does by default.
            self.commands[node].pop()
        for node in NODES:
            session = wait_for("a server", lambda node=node: self.connect(node))
            session.execute(
                "CHANGE REPLICATION SOURCE TO source_user = 'root' FOR CHANNEL 'group_replication_recovery'"
            )
            session.execute("SET GLOBAL group_replication_bootstrap_group = %s", node == NODES[0])
            session.execute("START GROUP_REPLICATION")
            session.execute("SET GLOBAL group_replication_bootstrap_group = OFF")
            wait_for("a member", session.is_online)
        self.connect(NODES[0]).create_table(self.keys)
        for node in NODES:
            wait_for("the table", lambda node=node: self.connect(node).read(self.keys[-1]) is None)

    def connect(self, node: str) -> GroupSession:
        return GroupSession(self.ports[node], HIDDEN_HOST)
