"""A large result of a site function: its sum, the bytes that a site uploads, and each process's memory."""

import pathlib
import re
import time

import numpy as np
from function_hospitals import Hospitals

LARGE = 10_000_000
MEGABYTE = 1e6


def peak_megabytes(process):
    return int(re.search(r"VmHWM:\s+(\d+) kB", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) * 1024 / MEGABYTE


def large():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        links = {name: hospitals.new_link() for name in hospitals.names}
        hospitals.start_nodes(links=links)
        with hospitals.open_approved(max_numbers=LARGE + 1) as sites:
            sites.call("power", {"exponent": 1}, returns=0.0)
            before = {name: link.uploaded for name, link in links.items()}
            began = time.monotonic()
            total = sites.call("noise", {"size": LARGE}, returns=np.zeros(LARGE))
            seconds = time.monotonic() - began
        upload = max(link.uploaded - before[name] for name, link in links.items())
        peaks = {name: peak_megabytes(process) for name, process in hospitals.processes.items()}
        budget = 2 * upload / MEGABYTE + 300
        print(f"  ten million floats take {seconds:.1f} s, and a site uploads {upload / LARGE:.3f} bytes for each")
        print(f"  peak memory, against a budget of {budget:.0f} MB:", ", ".join(f"{name} {peak:.0f}" for name, peak in peaks.items()))
        expected = sum(np.random.default_rng(site).uniform(1, 2, LARGE) for site in range(len(hospitals.names)))
        assert np.allclose(total, expected, rtol=1e-15, atol=0)
        assert upload <= 16.2 * LARGE and max(peaks.values()) <= budget
