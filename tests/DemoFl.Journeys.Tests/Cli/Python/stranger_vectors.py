"""Compares what the node of stranger.py computes with the published vectors: stranger_vectors.py MESSAGES VECTORS"""

import json
import math
import pathlib
import struct
import sys

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

import stranger
from stranger import Channel, Node, Vector, i32, sha, text, u64

node = Node(sys.argv[1], "127.0.0.1:1", "nobody")
vectors = json.loads(pathlib.Path(sys.argv[2]).read_text())
statements = {"LeaderSet": stranger.leader_set, "KeyOffer": stranger.key_offer,
              "KeyAnswer": stranger.key_answer, "RoundSpec": stranger.round_spec,
              "RoundDigest": stranger.round_digest, "HoldingsAsked": lambda asked: (
                  text("uploaded-set") + bytes(range(16)) + u64(asked.round) + i32(asked.attempt)
                  + sha(stranger.party_set(asked.uploaded)))}
compared = set()
for vector in vectors["statements"]:
    if vector["message"] in statements:
        said = type(node.message(vector["message"])).FromString(bytes.fromhex(vector["wire"]))
        assert statements[vector["message"]](said).hex() == vector["statement"], vector["message"]
        compared.add(vector["message"])
assert compared == set(statements)

signed = {name: value if name == "domain" else bytes.fromhex(value) for name, value in vectors["signature"].items()}
stranger.verify(**signed)

pair = {name: value if isinstance(value, int) else bytes.fromhex(value) for name, value in vectors["channel"].items()}
for holds, name in ((False, "party_seals_first"), (True, "holder_seals_first")):
    channel = Channel(pair["secret"], pair["transcript"], pair["first_round"], holds)
    assert channel.seal(pair["round"], pair["place"], pair["plaintext"]) == (1, pair[name]), name
    assert channel.seed(pair["round"], pair["mask_place"]) == pair["seed"], "seed"

mask = vectors["mask"]
masked = Vector(mask["ring_bits"], [0] * mask["zeros"], [0] * 5)
masked.add(bytes.fromhex(mask["seed"]), -1)
assert tuple(part.hex() for part in masked.packed()) == (mask["masked"], mask["lanes"]), "mask"

told = vectors["encoding"]
units = 2 ** (told["ring_bits"] - math.ceil(math.log2(told["parties"])) - 1) - 1
weighted = [value * told["samples"] / told["max_sample_count"] for value in told["delta"]]
clipped = sum(abs(value) > told["clip"] for value in weighted)
scaled = [max(-told["clip"], min(told["clip"], value)) * units / told["clip"] for value in weighted]
words = [math.floor(value) + (told["rounding"] < value - math.floor(value)) for value in scaled]
assert (struct.pack(f"<{len(words)}i", *words).hex(), clipped) == (told["words"], told["clipped"]), "encoding"

told = vectors["rotated"]
values = told["update"]
block = 2 ** int(math.log2(len(told["update"])))
steps = (2 ** (told["ring_bits"] - 1) - 1) // told["parties"]
keystream = Cipher(
    algorithms.AES(sha(text("rotation") + bytes.fromhex(told["run"]))[:16]),
    modes.CTR(bytes(16))).encryptor().update(bytes(block * len(values)))
for number, begin in enumerate(range(0, len(values), block)):
    at = min(begin, len(values) - block)
    flipped = [-v if keystream[(number * block + i) // 8] >> (i % 8) & 1 else v for i, v in enumerate(values[at:at + block])]
    turned = [sum(-v if (row & column).bit_count() % 2 else v for column, v in enumerate(flipped)) / math.sqrt(block)
              for row in range(block)]
    values = values[:at] + turned + values[at + block:]
nearest = [round(v * math.sqrt(block) * steps / told["clip"]) for v in values]
words = [max(-steps, min(steps, n)) for n in nearest]
assert (struct.pack(f"<{len(words)}b", *words).hex(), sum(n != w for n, w in zip(nearest, words))) == (
    told["words"], told["clipped"]), "rotated"
