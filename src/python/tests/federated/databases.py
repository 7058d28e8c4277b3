"""Database servers of the tests' own, on loopback, with a certificate for a name that no resolver knows."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any, Iterator

from harness.waiting import wait_for

EXAMPLE = Path(__file__).resolve().parents[4] / "examples" / "cohort-study"
TLS_NAME = "warehouse.invalid"
PROGRAMS = f"{os.environ['PATH']}:/usr/sbin"


def example_module() -> Any:
    """The example's PostgreSQL server, which needs psycopg2."""
    sys.path.append(str(EXAMPLE))
    try:
        import warehouse
        return warehouse
    finally:
        sys.path.remove(str(EXAMPLE))


def certify(folder: Path) -> tuple[Path, Path]:
    """Returns a self-signed certificate and its key."""
    certificate = folder / "tls.crt"
    key = folder / "tls.pem"
    kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"]
    names = ["-subj", f"/CN={TLS_NAME}", "-addext", f"subjectAltName=DNS:{TLS_NAME}"]
    subprocess.run(["openssl", "req", *kind, *names, "-keyout", key, "-out", certificate], check=True, capture_output=True)
    key.chmod(0o600)
    return certificate, key


@contextlib.contextmanager
def mariadb(folder: Path, port: int, tls: tuple[Path, Path], statements: list[str]) -> Iterator[None]:
    """Runs the statements before it listens, and accepts only TLS."""
    (folder / "data").mkdir()
    (folder / "init.sql").write_text("".join(f"{statement};\n" for statement in statements))
    common = ["--no-defaults", f"--datadir={folder / 'data'}", "--innodb-log-file-size=4M", *(["--user=root"] if os.geteuid() == 0 else [])]
    subprocess.run(["mariadb-install-db", *common, "--skip-test-db"], check=True, capture_output=True)
    log = folder / "log.err"
    log.touch()
    options = [
        "--bind-address=127.0.0.1", f"--port={port}", "--socket=socket", f"--log-error={log}", f"--init-file={folder / 'init.sql'}",
        f"--ssl-cert={tls[0]}", f"--ssl-key={tls[1]}", "--require-secure-transport", "--skip-name-resolve"]
    with subprocess.Popen([shutil.which("mariadbd", path=PROGRAMS), *common, *options]) as server:
        try:
            wait_for(lambda: "ready for connections" in log.read_text() or server.poll() is not None, "MariaDB")
            assert server.poll() is None, log.read_text()
            yield
        finally:
            server.kill()
