"""A Slurm cluster of this machine alone, whose daemons listen on loopback and end with the service."""

from __future__ import annotations

import os
import socket
import subprocess

from harness.processes import Ports
from harness.service import Service
from harness.waiting import wait_for

_CONF = """
ClusterName=test
SlurmctldHost={host}(127.0.0.1)
SlurmctldPort={controller}
SlurmdPort={worker}
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
AuthInfo=socket={folder}/munge.socket
SlurmUser=root
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU_Memory
SlurmdParameters=config_overrides
ReturnToService=2
NodeName={host} NodeAddr=127.0.0.1 CPUs=8 RealMemory=16000
PartitionName=study Nodes=ALL Default=YES State=UP
"""


def start_cluster(service: Service) -> None:
    """The variable SLURM_CONF must name the file ``slurm/slurm.conf`` in the service's folder."""
    folder = service.folder / "slurm"
    for name in ["state", "spool"]:
        (folder / name).mkdir(parents=True)
    ports = service.enter_context(Ports())
    host = socket.gethostname().partition(".")[0]
    (folder / "slurm.conf").write_text(_CONF.format(host=host, controller=ports.reserve(), worker=ports.reserve(), folder=folder))
    (folder / "munge.key").touch(mode=0o600)
    (folder / "munge.key").write_bytes(os.urandom(128))
    files = [f"--{kind}-file={folder}/munge.{kind}" for kind in ["key", "pid", "seed"]]
    service.start("munged", ["munged", "--foreground", "--force", f"--socket={folder}/munge.socket", *files])
    wait_for((folder / "munge.socket").exists, "munged")
    service.start("slurmctld", ["slurmctld", "-D"])
    service.start("slurmd", ["slurmd", "-D"])
    wait_for(lambda: subprocess.run(["sinfo", "--noheader", "--format=%T"], capture_output=True).stdout.strip() == b"idle", "the cluster")
