//! What real systems call the settings. `docs/real-systems.md` says how their values correspond.

/// A system, and its name for a setting.
pub type RealName = (&'static str, &'static str);

/// The real names of each setting, by the ID of its knob (its control in the settings panel).
#[rustfmt::skip]
pub(super) const ALL: &[(&str, &[RealName])] = &[
    ("done", &[("PostgreSQL", "synchronous_standby_names"), ("MySQL", "rpl_semi_sync_source_enabled"), ("MongoDB", "w"), ("Kafka", "acks"), ("Redis", "WAIT")]),
    ("ack-when", &[("PostgreSQL", "synchronous_commit")]),
    ("standbys", &[("PostgreSQL", "FIRST, ANY")]),
    ("semi-sync-k", &[("MySQL", "rpl_semi_sync_source_wait_for_replica_count"), ("Redis", "WAIT")]),
    ("semi-sync-timeout", &[("MySQL", "rpl_semi_sync_source_timeout"), ("Redis", "WAIT")]),
    ("in-sync-min", &[("Kafka", "min.insync.replicas")]),
    ("in-sync-timeout", &[("Kafka", "replica.lag.time.max.ms"), ("SQL Server", "SESSION_TIMEOUT")]),
    ("unclean", &[("Kafka", "unclean.leader.election.enable")]),
    ("reads", &[("PostgreSQL", "target_session_attrs"), ("MongoDB", "readPreference"), ("DynamoDB", "ConsistentRead"), ("SQL Server", "ApplicationIntent")]),
    ("leader-reads", &[("MongoDB", "readConcernLevel"), ("etcd", "--consistency"), ("Galera", "wsrep_sync_wait"), ("MySQL", "group_replication_consistency")]),
    ("repair", &[("Cassandra", "read_repair")]),
    ("copies", &[("Cassandra", "Replication factor"), ("Kafka", "replication.factor"), ("Riak", "n_val")]),
    ("write-quorum", &[("Cassandra", "Consistency level")]),
    ("read-quorum", &[("Cassandra", "Consistency level")]),
    ("write-among", &[("Cassandra", "LOCAL_QUORUM, EACH_QUORUM")]),
    ("read-among", &[("Cassandra", "LOCAL_QUORUM")]),
    ("lag", &[("PostgreSQL", "replay_lag")]),
    ("failure-timeout", &[("PostgreSQL", "wal_sender_timeout"), ("Patroni", "ttl"), ("MySQL", "replica_net_timeout"), ("MongoDB", "electionTimeoutMillis"), ("Redis", "down-after-milliseconds"), ("etcd", "--election-timeout"), ("Kafka", "broker.session.timeout.ms"), ("Galera", "evs.suspect_timeout")]),
    ("heartbeat", &[("Patroni", "loop_wait"), ("MongoDB", "heartbeatIntervalMillis"), ("etcd", "--heartbeat-interval"), ("Galera", "evs.keepalive_period")]),
    ("fencing", &[("Patroni", "watchdog.mode"), ("Redis", "min-replicas-max-lag")]),
    ("stream", &[("PostgreSQL", "wal_level"), ("MySQL", "binlog_format")]),
    ("visible", &[("MySQL", "rpl_semi_sync_source_wait_point"), ("MongoDB", "readConcernLevel")]),
    ("flush", &[("PostgreSQL", "wal_writer_delay"), ("MySQL", "innodb_flush_log_at_trx_commit"), ("MongoDB", "commitIntervalMs"), ("Redis", "appendfsync"), ("Cassandra", "commitlog_sync_period")]),
    ("tombstone-expires", &[("Cassandra", "gc_grace_seconds"), ("Riak", "delete_mode")]),
    ("versions", &[("Riak", "dvv_enabled")]),
    ("anti-entropy", &[("Cassandra", "nodetool repair"), ("Riak", "anti_entropy")]),
    ("backup-point", &[("PostgreSQL", "archive_mode"), ("DynamoDB", "PointInTimeRecoveryEnabled")]),
];

/// The real names for the knob with this ID.
pub(super) fn for_knob(id: &str) -> &'static [RealName] {
    let found = ALL.iter().find(|(knob_id, _)| *knob_id == id);
    found.map_or(&[], |(_, names)| names)
}
