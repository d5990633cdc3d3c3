"""Three members of etcd."""

from pathlib import Path

from etcd3gw.client import Etcd3Client

from rig.cluster import NODES, Cluster, Session, wait_for
from rig.network import HOST
from rig.programs import Package


class EtcdSession(Session):
    def __init__(self, port: int, is_serializable: bool) -> None:
        self._client = Etcd3Client(HOST, port, api_path="/v3/")
        # A proxy that the environment names must not get these requests.
        self._client.session.trust_env = False
        self._is_serializable = is_serializable

    def read(self, key: str) -> int | None:
        return next(map(int, self._client.get(key, serializable=self._is_serializable)), None)

    def write(self, key: str, value: int) -> None:
        self._client.put(key, str(value))

    def leads(self) -> bool:
        status = self._client.status()
        return status.get("leader") == status["header"]["member_id"]


class Etcd(Cluster):
    packages = (Package("etcd", "etcd"),)
    side_by_side = 6

    def set_up(self, template: Path) -> None:
        ways = {node: url(self.network.proxy(node, self.other_ports[node])) for node in NODES}
        for node in NODES:
            self.commands[node] = [
                f"--name={node}",
                f"--data-dir={node}",
                f"--listen-client-urls={url(self.ports[node])}",
                f"--advertise-client-urls={url(self.ports[node])}",
                f"--listen-peer-urls={url(self.other_ports[node])}",
                f"--initial-advertise-peer-urls={ways[node]}",
                "--initial-cluster=" + ",".join(f"{name}={way}" for name, way in ways.items()),
                # The default since 3.5.
                "--pre-vote=true",
            ]
            self.start(node)
        for node in NODES:
            wait_for("a member", lambda node=node: EtcdSession(self.ports[node], False).read("ready") is None)

    def connect(self, node: str) -> EtcdSession:
        return EtcdSession(self.ports[node], self.scenario.get("reads", {}).get("leader") == "local")


def url(port: int) -> str:
    return f"http://{HOST}:{port}"
