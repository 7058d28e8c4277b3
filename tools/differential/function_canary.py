"""Guarantee P1 for site functions: a site's summed array is nowhere but at its own node."""

import mmap
import pathlib
import re

import numpy as np
from function_hospitals import Hospitals

SIZE = 100_000
WORD_BITS = 61
FRACTION_BITS = 72
# The bits of a page's entry in /proc/PID/pagemap that say that it is in memory or swapped out.
HAS_CONTENT = np.uint64(0b11 << 62)


def needles_of(array):
    """Four consecutive numbers from the middle, as float64, as fixed-point words and as text."""
    numbers = array[SIZE // 2:][:4]
    steps = [int(number * 2 ** FRACTION_BITS) for number in numbers]
    words = [word for step in steps for word in (step % 2 ** WORD_BITS, step >> WORD_BITS)]
    return {"floats": numbers.tobytes(), "words": np.array(words, "<i8").tobytes(), "text": repr(float(numbers[0]))[:15].encode()}


def used_ranges(pagemap, begin, end):
    """The runs of pages in a private region that the process has touched. Most of what a runtime reserves is never used."""
    pagemap.seek(begin // mmap.PAGESIZE * 8)
    entries = np.frombuffer(pagemap.read((end - begin) // mmap.PAGESIZE * 8), np.uint64)
    is_used = (entries & HAS_CONTENT) != 0
    edges = np.flatnonzero(np.diff(is_used, prepend=False, append=False))
    return (begin + edges.reshape(-1, 2) * mmap.PAGESIZE).tolist()


def memory_of(process):
    """The process's writable memory."""
    folder = pathlib.Path(f"/proc/{process.pid}")
    regions = re.findall(r"^([0-9a-f]+)-([0-9a-f]+) rw.([ps])", (folder / "maps").read_text(), re.MULTILINE)
    with open(folder / "mem", "rb", buffering=0) as memory, open(folder / "pagemap", "rb", buffering=0) as pagemap:
        for first, last, sharing in regions:
            region = int(first, 16), int(last, 16)
            for begin, end in used_ranges(pagemap, *region) if sharing == "p" else [region]:
                try:
                    memory.seek(begin)
                    yield memory.read(end - begin)
                except OSError:
                    continue  # it was unmapped meanwhile


def files_of(name):
    files = [*pathlib.Path(name).rglob("*"), pathlib.Path(f"{name}.out"), pathlib.Path(f"{name}.err")]
    return (file.read_bytes() for file in files if file.is_file())


def found_in(contents, needles):
    return {form for content in contents for form, needle in needles.items() if needle in content}


def canary():
    with Hospitals() as hospitals:
        hospitals.start_servers()
        links = {name: hospitals.new_link() for name in hospitals.names}
        owner, *others = hospitals.names
        packets = bytearray()
        links[owner].on_upload = packets.extend
        hospitals.start_nodes(links=links)
        with hospitals.open_approved() as sites:
            total = sites.call("noise", {"size": SIZE}, returns=np.zeros(SIZE))
            needles = needles_of(np.random.default_rng(0).uniform(1, 2, SIZE))
            assert "floats" in found_in(files_of(owner), needles), "the search does not find the array at its own site"
            assert "floats" in found_in(memory_of(hospitals.processes["server"]), needles_of(total)), "it does not find the total"
            assert len(packets) > 16 * SIZE and not found_in([packets], needles), "the array is in its node's packets"
            for stranger in ["server", *others]:
                assert not found_in(memory_of(hospitals.processes[stranger]), needles), f"the array is in the memory of {stranger}"
                assert not found_in(files_of(stranger), needles), f"the array is in the files of {stranger}"
            for name in hospitals.names:
                assert not found_in(memory_of(hospitals.processes[name]), needles_of(total)), f"the total has reached {name}"
        print("  a site's array is in no packet, and in no memory or file of the server or another site; no site has the total")
