"""Times the work that no secure round can do without, one step after another. compare.py runs it."""

import os
import socket
import statistics
import tempfile
import threading
import time

import numpy as np
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

from bench_model import PARTIES, SETTINGS, fit, initial

LEADERS = 3
REPEATS = 5
PIECE = 1 << 16
MODEL = initial()
WORDS = np.ones(sum(array.size for array in MODEL), np.uint32)


def train():
    fit(MODEL, party=0)


def mask():
    """Adds an AES-128-CTR keystream to the words, in pieces that stay in the cache."""
    stream = Cipher(algorithms.AES(os.urandom(16)), modes.CTR(bytes(16))).encryptor()
    zeros = memoryview(bytes(4 * PIECE))
    keystream = np.empty(PIECE + 4, np.uint32)
    for start in range(0, len(WORDS), PIECE):
        words = WORDS[start:start + PIECE]
        stream.update_into(zeros[:words.nbytes], keystream.data.cast("B"))
        words += keystream[:len(words)]


def copy(received=np.ones_like(WORDS)):
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.create_connection(listener.getsockname()) as sender:
        sending = threading.Thread(target=sender.sendall, args=[WORDS.data])
        sending.start()
        with listener.accept()[0] as receiver:
            receiver.recv_into(received.data.cast("B"), flags=socket.MSG_WAITALL)
        sending.join()


def write():
    with tempfile.TemporaryFile() as file:
        file.write(WORDS.data)
        file.flush()
        os.fsync(file.fileno())


def seconds(work):
    begin = time.perf_counter()
    work()
    return time.perf_counter() - begin


def main():
    # A party and a leader each expand the mask that they share. A party gets the model, and sends its update.
    steps = {
        "training": (train, PARTIES), "masks": (mask, 2 * PARTIES * LEADERS), "loopback": (copy, 2 * PARTIES), "durable write": (write, 1)}
    taken = {name: count * statistics.median(seconds(work) for _ in range(REPEATS)) for name, (work, count) in steps.items()}
    parts = ", ".join(f"{name} {value:.3g}" for name, value in taken.items())
    print(f"\nUnavoidable at {SETTINGS['parameters']:,} parameters, one step after another: {sum(taken.values()):.3g} s ({parts}).\n")


if __name__ == "__main__":
    main()
