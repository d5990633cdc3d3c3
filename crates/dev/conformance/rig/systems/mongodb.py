"""A replica set of three members."""

from pathlib import Path
from typing import Any

from pymongo import MongoClient, WriteConcern
from pymongo.errors import NotPrimaryError
from pymongo.read_concern import ReadConcern

from rig.cluster import NODES, Cluster, Session, wait_for
from rig.network import HOST
from rig.programs import Package

Client = MongoClient[dict[str, Any]]

# The write concern and the read concern. `None` leaves one to the server.
PRESETS = {
    "mongodb": (None, None),
    "mongodb-w1": (1, None),
    "mongodb-majority": (None, "majority"),
    "mongodb-linearizable": (None, "linearizable"),
}


class MongoDbSession(Session):
    def __init__(self, client: Client, preset: str, reads_anywhere: bool) -> None:
        w, level = PRESETS[preset]
        self._client = client
        self._kv = client.test.get_collection("kv", write_concern=WriteConcern(w), read_concern=ReadConcern(level))
        self._reads_anywhere = reads_anywhere

    def read(self, key: str) -> int | None:
        # Over a direct connection a secondary would answer, too. With the read preference `primary` it does not.
        if not self._reads_anywhere and not self.leads():
            raise NotPrimaryError
        return (self._kv.find_one({"_id": key}) or {}).get("v")

    def write(self, key: str, value: int) -> None:
        self._kv.update_one({"_id": key}, {"$set": {"v": value}})

    def add(self, key: str, amount: int) -> None:
        self._kv.update_one({"_id": key}, {"$inc": {"v": amount}})

    def leads(self) -> bool:
        return self._client.admin.command("hello")["isWritablePrimary"]


class MongoDb(Cluster):
    packages = (Package("mongod", "mongodb"),)
    side_by_side = 8

    def set_up(self, template: Path) -> None:
        self._ways = {node: f"{HOST}:{self.network.proxy(node, self.ports[node])}" for node in NODES}
        for node in NODES:
            (self.folder / node).mkdir()
            self.commands[node] = [
                "--replSet=main",
                f"--dbpath={node}",
                f"--bind_ip={HOST}",
                f"--port={self.ports[node]}",
                "--nounixsocket",
                "--wiredTigerCacheSizeGB=0.25",
                "--setParameter=diagnosticDataCollectionEnabled=false",
            ]
            self.start(node)
        self._clients = {node: self._client(node) for node in NODES}
        for client in self._clients.values():
            wait_for("a member", lambda client=client: client.admin.command("ping"))
        members = [{"_id": number, "host": way} for number, way in enumerate(self._ways.values())]
        self._clients[NODES[0]].admin.command("replSetInitiate", {"_id": "main", "members": members})

        primary = wait_for("the secondaries", self._primary_that_all_follow)
        kv = self._clients[primary].test.get_collection("kv", write_concern=WriteConcern(len(NODES), wtimeout=120_000))
        kv.insert_many({"_id": key} for key in self.keys)

    def connect(self, node: str) -> MongoDbSession:
        reads_anywhere = self.scenario.get("reads", {}).get("policy") == "any"
        return MongoDbSession(self._clients[node], self.scenario["preset"], reads_anywhere)

    def _client(self, node: str) -> Client:
        # The set names its members by their proxies, and clients must not go through those.
        return MongoClient(
            HOST,
            self.ports[node],
            directConnection=True,
            retryWrites=False,
            retryReads=False,
            serverSelectionTimeoutMS=20,
            minPoolSize=len(self.scenario["clients"]),
        )

    def _primary_that_all_follow(self) -> str | None:
        """A secondary may have chosen the other one as its source, which would double its lag."""
        primary = self.leader()
        do_all_follow = True
        for node in set(NODES) - {primary}:
            admin = self._clients[node].admin
            status = admin.command("replSetGetStatus")
            if status["syncSourceHost"] not in ("", self._ways[primary]):
                admin.command("replSetSyncFrom", self._ways[primary])
            do_all_follow &= status["syncSourceHost"] == self._ways[primary] and status["myState"] == 2
        return primary if do_all_follow else None
