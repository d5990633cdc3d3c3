"""The file of one system's measurements at one delay."""

import json
import os
from pathlib import Path

from rig.plan import Log

FORMAT_VERSION = 1


def save(path: Path, server: str, results: dict[str, list[tuple[Log, float]]], planned: list[str]) -> None:
    """Experiments that were not played this time stay, if they are still planned and the server is the same."""
    old = json.loads(path.read_text()) if path.exists() else {}
    experiments = old["experiments"] if (old.get("version"), old.get("server")) == (FORMAT_VERSION, server) else {}
    for name, runs in results.items():
        experiments[name] = {"load": round(max(load for _, load in runs), 1), "runs": [log for log, _ in runs]}
    head = json.dumps({"version": FORMAT_VERSION, "server": server, "cores": os.cpu_count()}).removesuffix("}")
    lines = (f'"{it}": {json.dumps(experiments[it], separators=(",", ":"))}' for it in planned if it in experiments)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(head + ', "experiments": {\n' + ",\n".join(lines) + "\n}}\n")
