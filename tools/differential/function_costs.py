"""The costs of calls of site functions: round trips on a slow link, bytes and memory of a large result, and the time of late calls."""

import asyncio
import pathlib
import re
import runpy
import statistics
import threading
import time
import types

import numpy as np
from function_hospitals import Hospitals

SITE_LINK = pathlib.Path(__file__).resolve().parents[2] / "tools/bench/DemoFl.Measurements/Bench/Latency/site_link.py"
ROUND_TRIP = 0.1
LARGE = 10_000_000
MEGABYTE = 1e6


def seconds_of_calls(sites, count):
    seconds = []
    for _ in range(count):
        began = time.monotonic()
        sites.call("power", {"exponent": 1}, returns=0.0)
        seconds.append(time.monotonic() - began)
    return seconds


def distant_links(hospitals):
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    site_link = runpy.run_path(str(SITE_LINK))["SiteLink"]
    links = {}
    for name in hospitals.names:
        link = site_link(ROUND_TRIP, up=50, down=50)
        port = asyncio.run_coroutine_threadsafe(link.open(hospitals.port), loop).result()
        hospitals.callback(loop.call_soon_threadsafe, link.close)
        links[name] = types.SimpleNamespace(address=f"http://127.0.0.1:{port}")
    return links


def peak_megabytes(process):
    return int(re.search(r"VmHWM:\s+(\d+) kB", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) * 1024 / MEGABYTE


def link():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        hospitals.start_nodes(links=distant_links(hospitals))
        with hospitals.open_approved() as sites:
            trips = [seconds / ROUND_TRIP for seconds in seconds_of_calls(sites, 100)[10:]]
        print(f"  at 100 ms, calls 11 to 100 take a median of {statistics.median(trips):.2f} round trips, and at most {max(trips):.2f}")
        assert statistics.median(trips) <= 1.5


def many():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        hospitals.start_nodes()
        with hospitals.open_approved(max_calls=1020) as sites:
            seconds = seconds_of_calls(sites, 1020)
        early, middle, late = (1000 * statistics.median(seconds[call - 1:call + 20]) for call in (10, 500, 1000))
        print(f"  the median of 21 calls takes {early:.1f} ms from the 10th, {middle:.1f} from the 500th and {late:.1f} from the 1,000th")
        assert late <= 1.15 * early


def large():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        links = {name: hospitals.new_link() for name in hospitals.names}
        hospitals.start_nodes(links=links)
        with hospitals.open_approved(max_numbers=LARGE + 1) as sites:
            seconds_of_calls(sites, 1)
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
