"""Finds the programs of a server."""

import os
import pwd
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path


class RigError(Exception):
    """Something that a person can put right, in words for that person."""


@dataclass(frozen=True)
class Package:
    """Where a program comes from."""

    program: str
    name: str
    install: str = "micromamba create -y -p {folder} -c conda-forge {name}"
    refuses_root: bool = False


@dataclass(frozen=True)
class Program:
    """A server's main program. Its tools are in the same folder."""

    path: Path
    version: str
    user: str | None
    """Who runs it, if that is not the one who runs the rig."""
    others: dict[str, Path] = field(default_factory=dict)
    """The further programs that its cluster needs, by name."""

    def run(self, *arguments: object, tool: str | None = None) -> None:
        command = [str(word) for word in (self.path.with_name(tool or self.path.name), *arguments)]
        done = subprocess.run(command, capture_output=True, text=True, user=self.user, cwd="/", timeout=300)
        if done.returncode != 0:
            raise RigError(f"{' '.join(command)} failed:\n{done.stdout}{done.stderr}")

    def own(self, folder: Path) -> None:
        """Gives a folder to the user of the program."""
        if self.user is not None:
            owner = pwd.getpwnam(self.user).pw_uid
            for path in (folder, *folder.rglob("*")):
                os.chown(path, owner, -1)


def find(package: Package, servers: Path) -> Program:
    """Looks in the package's folder under `servers`, then on the path, then where Debian keeps servers."""
    name = package.program
    debian = ["/usr/sbin", *sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)]
    folders = [servers / package.name / "bin", os.environ.get("PATH", ""), *debian]
    found = shutil.which(name, path=os.pathsep.join(map(str, folders)))
    install = package.install.format(folder=servers / package.name, name=package.name)
    if found is None:
        raise RigError(f"{name} is missing. Install your system's package, or run:\n  {install}")

    user = "nobody" if package.refuses_root and os.geteuid() == 0 else None
    try:
        said = subprocess.run([found, "--version"], capture_output=True, text=True, user=user, cwd="/").stdout
    except PermissionError:
        raise RigError(
            f"{name} does not run as root, and the user {user} may not run {found}. "
            "Run the suite as another user, or install the server elsewhere and name that folder in SERVERS."
        ) from None
    version = re.search(r"\d+(\.\d+)+", said)
    if version is None or ("MariaDB" in said) != (name == "mariadbd"):
        raise RigError(f"{found} is not the server that is needed: it says {said.strip()!r}. Run:\n  {install}")
    return Program(Path(found).resolve(), version.group(), user)
