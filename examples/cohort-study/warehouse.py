"""A temporary PostgreSQL server on this machine, which stands in for the hospitals' warehouses."""
import contextlib
import glob
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Dict, Iterator, Mapping, Optional

import psycopg2

TABLES = ["person", "drug_exposure", "condition_occurrence"]
ROWS_PER_PERSON = 5


def program(name: str) -> Optional[str]:
    return shutil.which(name, path=os.pathsep.join([os.environ["PATH"], *glob.glob("/usr/lib/postgresql/*/bin")]))


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class Warehouse(contextlib.ExitStack):
    """Listens on the loopback address until its ``with`` block ends. ``files`` are settings that name a file, such as ``ssl_cert_file``."""

    def __init__(self, files: Optional[Mapping[str, Path]] = None, **settings: str) -> None:
        super().__init__()
        self.port = free_port()
        self._folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="warehouse-")))
        # PostgreSQL refuses to run as root.
        self._user = "nobody" if os.geteuid() == 0 else None
        copies = {key: shutil.copy(file, self._folder) for key, file in (files or {}).items()}
        if self._user is not None:
            for path in [self._folder, *copies.values()]:
                shutil.chown(path, self._user)
        try:
            self._start({**settings, **copies})
        except BaseException:
            self.close()
            raise

    def add_site(self, name: str, rows: int, seed: float, folder: Path) -> Path:
        """Generates a database of at least so many rows, with an account that can only read it. Returns the site's service file."""
        password = secrets.token_hex(16)
        with self.cursor("postgres") as cursor:
            cursor.execute(f"CREATE DATABASE {name}")
            cursor.execute(f"REVOKE CONNECT ON DATABASE {name} FROM PUBLIC")
            cursor.execute(f"CREATE ROLE {name}_reader LOGIN PASSWORD %s", [password])
            cursor.execute(f"GRANT CONNECT ON DATABASE {name} TO {name}_reader")
        with self.cursor(name) as cursor:
            cursor.execute(Path(__file__).with_name("tables.sql").read_text(), {"persons": -(-rows // ROWS_PER_PERSON), "seed": seed})
            cursor.execute(f"GRANT SELECT ON {', '.join(TABLES)} TO {name}_reader")
        (folder / f"{name}.password").touch(mode=0o600)
        (folder / f"{name}.password").write_text(password)
        file = folder / f"{name}.yaml"
        file.write_text(f"host: 127.0.0.1\nport: {self.port}\ndatabase: {name}\nuser: {name}_reader\npassword-file: {name}.password\n")
        return file

    def export(self, name: str, folder: Path) -> int:
        """Writes a site's tables as SITE.TABLE.csv, and returns the number of their rows."""
        rows = 0
        with self.cursor(name) as cursor:
            for table in TABLES:
                with open(folder / f"{name}.{table}.csv", "wb") as file:
                    cursor.copy_expert(f"COPY {table} TO STDOUT (FORMAT csv, HEADER)", file)
                rows += cursor.rowcount
        return rows

    @contextlib.contextmanager
    def cursor(self, database: str) -> Iterator[Any]:
        """The administrator connects through a socket in the server's private folder."""
        with contextlib.closing(psycopg2.connect(host=str(self._folder), port=self.port, dbname=database, user="postgres")) as connection:
            connection.autocommit = True
            yield connection.cursor()

    def _start(self, settings: Mapping[str, str]) -> None:
        initdb = program("initdb")
        postgres = program("postgres")
        if initdb is None or postgres is None:
            sys.exit("PostgreSQL is missing. On Debian, run: apt-get install --no-install-recommends postgresql")
        options: Dict[str, Any] = {"user": self._user, "cwd": self._folder, "text": True}
        access = ["--username=postgres", "--auth-local=trust", "--auth-host=scram-sha-256"]
        subprocess.run([initdb, "data", *access, "--no-locale", "--no-sync"], stdout=subprocess.DEVNULL, check=True, **options)
        usual = {"listen_addresses": "127.0.0.1", "port": str(self.port), "unix_socket_directories": str(self._folder), "fsync": "off"}
        words = [f"--{key}={value}" for key, value in {**usual, "work_mem": "64MB", **settings}.items()]
        server = self.enter_context(subprocess.Popen([postgres, "-D", "data", *words], stderr=subprocess.PIPE, **options))
        self.callback(server.send_signal, signal.SIGINT)
        assert server.stderr is not None
        if not any("ready to accept connections" in line for line in server.stderr):
            sys.exit("PostgreSQL does not start.")
