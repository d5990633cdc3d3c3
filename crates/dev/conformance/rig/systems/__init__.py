"""Each real system: how to start it, and what each of its presets means there."""

from rig.cluster import Cluster
from rig.systems.etcd import Etcd
from rig.systems.galera import Galera
from rig.systems.group_replication import GroupReplication
from rig.systems.mongodb import MongoDb
from rig.systems.mysql import MySql
from rig.systems.patroni import Patroni
from rig.systems.postgresql import PostgreSql
from rig.systems.redis import Redis

# Those with the longest idle experiments come first, because the others run meanwhile.
SYSTEMS: dict[str, type[Cluster]] = {
    "postgresql": PostgreSql,
    "redis": Redis,
    "mysql": MySql,
    "etcd": Etcd,
    "mongodb": MongoDb,
    "patroni": Patroni,
    "galera": Galera,
    "group-replication": GroupReplication,
}
