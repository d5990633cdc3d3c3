"""Records what concurrent clients of a PostgreSQL cluster see. It replaces the table `recorded`.

    pip install "psycopg[binary]"
    python record_history.py "host=primary dbname=test" "host=standby dbname=test" > mine.jsonl
    replicascope history --one-primary mine.jsonl

The first address is the primary, which takes all writes. Each read goes to one of the addresses, at random.
For another store, change the lines that use `psycopg` or `execute`.
"""

import itertools
import json
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import psycopg

KEYS, SESSIONS, OPERATIONS = ["x", "y"], 4, 200
# Each write has a value of its own, so that each read shows which write it saw.
values = itertools.count(1)


def record(session: int, addresses: list[str]) -> list[dict[str, object]]:
    nodes = [psycopg.connect(address, autocommit=True) for address in addresses]
    history = []
    for _ in range(OPERATIONS):
        time.sleep(random.uniform(0, 0.05))
        key, is_write = random.choice(KEYS), random.random() < 0.2
        line: dict[str, object] = {"session": session, "op": "write" if is_write else "read", "key": key}
        line |= {"value": next(values) if is_write else None, "invoke": time.monotonic_ns(), "return": None}
        history.append(line)
        try:
            if is_write:
                nodes[0].execute("UPDATE recorded SET v = %s WHERE k = %s", [line["value"], key])
            else:
                rows = random.choice(nodes).execute("SELECT v FROM recorded WHERE k = %s", [key])
                line["value"] = rows.fetchall()[0][0]
        except psycopg.Error as error:
            # The outcome is unknown, so "return" stays null, and the session ends.
            print(f"session {session}: {error}", file=sys.stderr)
            break
        line["return"] = time.monotonic_ns()
    return history


def main(addresses: list[str]) -> None:
    with psycopg.connect(addresses[0]) as primary:
        primary.execute("DROP TABLE IF EXISTS recorded")
        primary.execute("CREATE TABLE recorded AS SELECT unnest(%s::text[]) AS k, 0 AS v", [KEYS])
    # The standbys need the table, too.
    time.sleep(2)
    print(json.dumps({"initial": dict.fromkeys(KEYS, 0)}))
    with ThreadPoolExecutor(SESSIONS) as pool:
        for history in pool.map(record, range(SESSIONS), itertools.repeat(addresses)):
            print(*map(json.dumps, history), sep="\n")


if __name__ == "__main__":
    main(sys.argv[1:] or sys.exit(__doc__))
