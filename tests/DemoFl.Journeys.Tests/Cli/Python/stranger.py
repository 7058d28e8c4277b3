"""A DemoFl node in Python, written from docs/reference/protocol.md alone.

It joins, trains a softmax model on a few examples of its own, masks, and leads.

stranger.py MESSAGES SERVER NAME

MESSAGES is what `protoc --include_imports --descriptor_set_out=MESSAGES -Iprotos protos/demofl/v1/*.proto` writes.
"""

import hashlib
import hmac
import itertools
import math
import pathlib
import queue
import random
import secrets
import struct
import sys
import threading

import grpc
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDFExpand
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

import stranger_kem

VERSION = 2
SUITE = "P256-MLKEM768-HKDF-SHA256-AES256GCM"
CONFIRM = 1
DIGEST = 4
MASKED = 2
SUM = 4
LOCKED_SUM = 100
IMMEDIATE = 2
CALIBRATION = 1
REFUSED = 1
PIECE = 65_472
i32, u64, f64 = (struct.Struct(f">{kind}").pack for kind in "iQd")


def blob(value):
    return i32(len(value)) + value


def text(value):
    return blob(value.encode())


def sha(value):
    return hashlib.sha256(value).digest()


def leader_set(leaders):
    seats = [i32(s.slot) + s.holder + s.incarnation + u64(s.since_term) for s in leaders.seats]
    return text("leader-set") + leaders.run + u64(leaders.term) + i32(len(seats)) + b"".join(seats)


def key_offer(offer):
    return (text("key-offer") + text(SUITE)
            + offer.run + u64(offer.term) + i32(offer.slot) + offer.holder + offer.incarnation
            + u64(offer.first_round) + blob(offer.public_key) + blob(offer.encapsulation_key))


def key_answer(answer):
    return text("key-answer") + answer.offer_hash + answer.party + answer.incarnation + blob(answer.public_key) + blob(answer.ciphertext)


def counted(values, write):
    return i32(len(values)) + b"".join(map(write, values))


def round_details(details):
    return (text("details") + i32(details.purpose) + i32(details.index) + i32(details.rounds) + i32(details.tensors)
            + i32(details.exact + 2 * details.gradient) + text(details.config) + counted(details.limits, i32)
            + i32(details.wide_values) + counted(details.wide_tensors, i32) + counted(details.metrics, text))


def groups_of(spec):
    """The sets of which a sum has all or none."""
    if not spec.groups:
        return [set(spec.participants)] if spec.fixed_parties else []
    return [{party for party, own in zip(spec.participants, spec.groups) if own == group} for group in set(spec.groups)]


def switches(spec):
    return (text("checksum") * spec.checksum + text("fixed-parties") * spec.fixed_parties
            + (text("groups") + counted(spec.groups, i32) if spec.groups else b"")
            + (text("code-terms") + spec.code_terms if spec.code_terms else b"") + (b"", text("locked"), text("immediate"))[spec.path])


def round_spec(spec):
    encoding = spec.encoding
    plan = spec.training
    server = spec.training.server
    return (text("round-spec") + spec.run + u64(spec.round) + spec.model_hash + i32(spec.layout)
            + i32(encoding.ring_bits) + f64(encoding.clip) + u64(encoding.max_sample_count) + i32(encoding.loss_fraction_bits)
            + f64(encoding.min_clip) + f64(encoding.max_clip)
            + text(plan.model) + i32(plan.dimension) + i32(plan.epochs) + i32(plan.batch_size)
            + f64(plan.learning_rate) + f64(plan.momentum)
            + f64(plan.weight_decay) + u64(plan.seed) + f64(plan.proximal)
            + i32(server.method) + f64(server.learning_rate) + f64(server.beta1) + f64(server.beta2) + f64(server.tau) + i32(plan.stage)
            + i32(spec.k_min) + u64(10_000 * spec.upload_deadline_ms) + u64(10_000 * spec.close_deadline_ms)
            + i32(len(spec.participants)) + b"".join(spec.participants) + spec.training.table + (i32(1) if encoding.rotated else b"")
            + round_details(spec.details) + switches(spec))


def party_set(contributions):
    ordered = sorted(contributions, key=lambda c: c.party)
    return text("party-set") + i32(len(ordered)) + b"".join(c.party + c.nonce_hash for c in ordered)


def round_digest(digest):
    return (text("round-digest") + digest.run + u64(digest.term) + u64(digest.round) + i32(digest.attempt) + digest.spec + digest.leaders
            + digest.intersection)


def seal_place(run, term, number, attempt, sender, receiver, slot, kind):
    return text("sealed") + run + u64(term) + u64(number) + i32(attempt) + sender + receiver + i32(slot) + i32(kind)


def mask_place(run, number, slot, nonce, leaders, spec):
    return text("mask") + run + u64(number) + i32(slot) + nonce + leaders + spec


def labelled(domain, statement):
    label = b"demofl/v1/" + domain.encode()
    return bytes([len(label)]) + label + statement


def verify(public_key, domain, statement, signature):
    """Raises where the signature is not the key's."""
    der = utils.encode_dss_signature(int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:], "big"))
    serialization.load_der_public_key(public_key).verify(der, labelled(domain, statement), ec.ECDSA(hashes.SHA256()))


class Identity:
    """A P-256 key; its id is the hash of its encoded public half."""

    def __init__(self):
        self._key = ec.generate_private_key(ec.SECP256R1())
        self.public = self._key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
        self.id = sha(self.public)

    def sign(self, domain, statement):
        r, s = utils.decode_dss_signature(self._key.sign(labelled(domain, statement), ec.ECDSA(hashes.SHA256())))
        return r.to_bytes(32, "big") + s.to_bytes(32, "big")


def expand(key, info, length=32):
    return HKDFExpand(hashes.SHA256(), length, info).derive(key)


def point(key):
    return key.public_key().public_bytes(serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint)


def agree(key, peer, encapsulated, offer, answer):
    """The secret and the transcript of an offer and an answer."""
    secret = key.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), peer))
    return secret + encapsulated, sha(text("key-transcript") + blob(key_offer(offer)) + blob(key_answer(answer)))


class Channel:
    """One pair's keys at one of its ends: a new chain key for every round."""

    def __init__(self, secret, transcript, first_round, holds):
        self._chain = expand(hmac.digest(transcript, secret, "sha256"), b"root" + u64(first_round) + SUITE.encode())
        self.oldest = first_round
        self._own, self._peers = (b"seal\x01", b"seal\x02") if holds else (b"seal\x02", b"seal\x01")
        self.nonce = None
        self._sent = 0
        self._opened = 0

    def _chain_of(self, number):
        chain = self._chain
        for _ in range(self.oldest, number):
            chain = expand(chain, b"step")
        return chain

    def seal(self, number, place, plaintext):
        self._sent += 1
        cipher = AESGCM(expand(self._chain_of(number), self._own))
        return self._sent, cipher.encrypt(bytes(4) + u64(self._sent), plaintext, blob(place) + u64(self._sent))

    def open(self, number, place, sequence, ciphertext):
        """None for what is old, replayed or false."""
        if number < self.oldest or sequence <= self._opened:
            return None
        try:
            cipher = AESGCM(expand(self._chain_of(number), self._peers))
            plaintext = cipher.decrypt(bytes(4) + u64(sequence), ciphertext, blob(place) + u64(sequence))
        except InvalidTag:
            return None
        self._opened = sequence
        return plaintext

    def seed(self, number, place):
        return expand(self._chain_of(number), b"mask" + place)

    def close(self, number):
        """Forgets the keys of rounds up to this one, unless the peer's first message is still under way."""
        if self._opened and number >= self.oldest:
            self._chain = self._chain_of(number + 1)
            self.oldest = number + 1


class Vector:
    """Words of k bits, and the lanes of 64 bits beside them."""

    def __init__(self, bits, words, lanes):
        self.bits = bits
        self.words = [w % 2**bits for w in words]
        self.lanes = [lane % 2**64 for lane in lanes]

    def add(self, seed, sign):
        """Adds or takes off the mask of a seed."""
        self.words = self._masked(self.words, self.bits, seed[:16], sign)
        self.lanes = self._masked(self.lanes, 64, seed[16:], sign)

    @staticmethod
    def _masked(words, bits, key, sign):
        stream = Cipher(algorithms.AES(key), modes.CTR(bytes(16))).encryptor().update(bytes(len(words) * bits // 8))
        return [(word + sign * mask) % 2**bits for word, mask in zip(words, struct.unpack(Vector.layout(words, bits), stream))]

    @staticmethod
    def layout(words, bits):
        return f"<{len(words)}{ {16: 'H', 32: 'I', 64: 'Q'}[bits] }"

    def packed(self):
        return struct.pack(self.layout(self.words, self.bits), *self.words), struct.pack(self.layout(self.lanes, 64), *self.lanes)


def split_mix(n):
    z = n * 0x9E3779B97F4A7C15 % 2**64
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 % 2**64
    z = (z ^ z >> 27) * 0x94D049BB133111EB % 2**64
    return z ^ z >> 31


def checksum(vector):
    """The four words that follow the counters."""
    values = [word << (64 - vector.bits) for word in vector.words] + vector.lanes
    return [sum(((split_mix(8 * (i % 512) + j + 1) ^ split_mix(8 * (i // 512) + j + 5)) | (j == 0)) * x for i, x in enumerate(values))
            for j in range(4)]


def wide_number(value):
    """Six counters for a number that is not negative."""
    return [round(value * 2**128) >> (48 * i) & (2**48 - 1) for i in range(6)]


def magnitude(values):
    """Four counters, with one bit for the next power of two."""
    largest = max(map(abs, values))
    bit = 1 << (max(-96, math.ceil(math.log2(largest))) + 96) if largest else 0
    return [bit >> (48 * i) & (2**48 - 1) for i in range(4)]


def encode_exactly(values, limit, bits, parties):
    units = (2 ** (bits - 1) - 1) // parties
    return [max(-units, min(units, math.floor(value / 2.0**limit * units + random.random()))) for value in values]


def answer_of(spec, tensors, samples, loss, right):
    """A party's unmasked vector in a round of exact averaging. Each tensor is the update times the examples."""
    details = spec.details
    bits = spec.encoding.ring_bits
    parties = len(spec.participants)
    mark = 1 << (64 - parties.bit_length()) if details.HasField("contributors") else 0
    magnitudes = [word for tensor in tensors for word in magnitude(tensor)]
    if details.purpose == CALIBRATION:
        words = [0]
        lanes = [0] * 10 + [mark] + [0] * 6 + [0] + magnitudes
    else:
        words = []
        for i, tensor in enumerate(tensors):
            words += [0] * len(tensor) if i in details.wide_tensors else encode_exactly(tensor, details.limits[i], bits, parties)
        lanes = [samples, 0, round(loss * 2**spec.encoding.loss_fraction_bits), right, samples]
        lanes += [1, 0, samples, 0, samples, mark] + wide_number(loss)
        for i in details.wide_tensors:
            lanes += encode_exactly(tensors[i], details.limits[i], 64, parties)
        overflows = any(max(map(abs, tensor)) > 2.0**limit for tensor, limit in zip(tensors, details.limits))
        if overflows:
            words = [secrets.randbits(bits) for _ in words]
            lanes = [secrets.randbits(64) for _ in lanes]
        lanes += [overflows] + magnitudes
    return Vector(bits, words, lanes + checksum(Vector(bits, words, lanes)))


class Softmax:
    """A few examples, and stochastic gradient descent on them."""

    def __init__(self, inputs, classes, examples=12):
        drawn = random.Random(1)
        self._examples = [([drawn.random() for _ in range(inputs)], drawn.randrange(classes)) for _ in range(examples)]
        self.classes = classes
        self.inputs = inputs

    def train(self, model, plan):
        """Changes the model in place; says of how many examples, their loss, and how many were right."""
        bias = self.classes * self.inputs
        rows = range(self.classes)
        for _ in range(plan.epochs):
            loss = 0
            right = 0
            for values, label in self._examples:
                logits = [model[bias + r] + sum(w * v for w, v in zip(model[r * self.inputs:(r + 1) * self.inputs], values)) for r in rows]
                powers = [math.exp(x - max(logits)) for x in logits]
                loss -= math.log(powers[label] / sum(powers))
                right += logits.index(max(logits)) == label
                for r in rows:
                    step = plan.learning_rate * (powers[r] / sum(powers) - (r == label))
                    model[bias + r] -= step
                    for i, value in enumerate(values):
                        model[r * self.inputs + i] -= step * value
        return len(self._examples), loss, right


class Node:
    """One loop over what the server and other nodes say."""

    def __init__(self, messages, server, name):
        self._pool = descriptor_pool.DescriptorPool()
        for file in descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(messages).read_bytes()).file:
            self._pool.Add(file)
        self._channel = grpc.insecure_channel(server)
        self._name = name
        self._identity = Identity()
        self._incarnation = secrets.token_bytes(16)
        self._heard, self._control, self._link, self._beats = (queue.SimpleQueue() for _ in range(4))
        self._up = {}
        self._down = {}
        self._confirmed = set()
        self._nonce = secrets.token_bytes(32)
        self._participants = []
        self._group = None
        self._digests = {}
        self._leaders = None
        self._slot = None
        self._spec = None
        self._offer = None

    def message(self, name, **fields):
        descriptor = self._pool.FindMessageTypeByName(f"demofl.v1.{name}")
        if hasattr(message_factory, "GetMessageClass"):
            return message_factory.GetMessageClass(descriptor)(**fields)
        return message_factory.MessageFactory(self._pool).GetPrototype(descriptor)(**fields)

    def call(self, path, kind, request):
        method = self._pool.FindServiceByName(f"demofl.v1.{path.split('/')[0]}").FindMethodByName(path.split("/")[1])
        answer = type(self.message(method.output_type.name))
        stub = getattr(self._channel, kind)(f"/demofl.v1.{path}", lambda m: m.SerializeToString(), answer.FromString)
        return stub(request, metadata=self._session)

    def tell(self, **frame):
        self._control.put(self.message("NodeFrame", **frame))

    def run(self):
        """Takes part to the end of the run; True when it succeeded."""
        for source in self._join().items():
            threading.Thread(target=self._pump, args=source, daemon=True).start()
        while True:
            source, said = self._heard.get()
            if said is not None and said.ByteSize() == 0:
                # The server's keep-alives come often enough to time this node's own.
                self._keep_alive()
            elif source == "peer":
                self._on_peer(said)
            elif source == "beat":
                self._beats.put(self.message("BeatAnswered", number=said.number))
            elif said is None or said.HasField("run_finished"):
                return said is not None and said.run_finished.succeeded
            elif said.HasField("round_opened"):
                said.round_opened.participants.extend(self._changed(said.changes))
                self._on_round_opened(said.round_opened)
            elif handler := getattr(self, f"_on_{said.WhichOneof('frame')}", None):
                handler(getattr(said, said.WhichOneof("frame")))

    def _keep_alive(self):
        self.tell()
        self._link.put(self.message("Envelope"))
        self._beats.put(self.message("BeatAnswered"))

    def _changed(self, changes):
        staying = [party for i, party in enumerate(self._participants) if changes.since_last and i not in changes.gone]
        self._participants = sorted(staying + [changes.come[i:i + 32] for i in range(0, len(changes.come), 32)])
        return self._participants

    def _pump(self, source, stream):
        try:
            for said in stream:
                self._heard.put((source, said))
        except grpc.RpcError as error:
            print(f"{source}: {error.details()}", file=sys.stderr)
        if source == "server":
            self._heard.put((source, None))

    def _join(self):
        self._session = ()
        frames = self.call("Coordinator/Attend", "stream_stream", iter(self._control.get, None))
        self._credentials = {"name": self._name, "public_key": self._identity.public}
        self.tell(join={
            "protocol_version": VERSION, "credentials": self._credentials, "incarnation": self._incarnation, "can_lead": True,
            "sgd_only": True})
        asked = next(frames).challenge
        self._run = asked.run
        statement = text("join") + i32(VERSION) + asked.run + asked.challenge + bytes(32) + self._identity.id + self._incarnation
        self.tell(proof={"signature": self._identity.sign("join", statement)})
        accepted = next(frames).accepted
        self._server_key = accepted.server.public_key
        job = accepted.job
        self._session = (("demofl-session", accepted.session.decode()),)
        self._sizes = [math.prod(tensor.dimensions) for tensor in job.tensors]
        self._trainer = Softmax(job.channels * job.height * job.width, job.classes)
        mailbox = self.call("Relay/Link", "stream_stream", iter(self._link.get, None))
        mailbox.initial_metadata()
        beats = self.call("Coordinator/Heartbeat", "stream_stream", iter(self._beats.get, None))
        beats.initial_metadata()
        return {"server": frames, "peer": mailbox, "beat": beats}

    def _on_election_opened(self, opened):
        if not opened.barred and not opened.by_votes:
            threading.Timer(random.uniform(0, opened.window_ms / 1000), self.tell, kwargs={"recommendation": {"term": opened.term}}).start()

    def _on_leaders_announced(self, announced):
        self._seat(announced.leaders, announced.next_round)

    def _seat(self, leaders, next_round):
        verify(self._server_key, "leader-set", leader_set(leaders), leaders.signature)
        kept = {s.slot for s in leaders.seats if self._leaders and s in self._leaders.seats}
        self._leaders = leaders
        self._spec = None
        self._up = {slot: up for slot, up in self._up.items() if slot in kept}
        self._confirmed &= kept
        own = next((s for s in leaders.seats if s.holder == self._identity.id and s.incarnation == self._incarnation), None)
        self._slot = own.slot if own else None
        if own and own.since_term == leaders.term:
            self._offer_keys(own, next_round)

    def _offer_keys(self, seat, next_round):
        self._agreement = ec.generate_private_key(ec.SECP256R1())
        self._decapsulation = stranger_kem.DecapsulationKey()
        self._down = {}
        self._offer = self.message(
            "KeyOffer", run=self._run, term=seat.since_term, slot=seat.slot, holder=seat.holder,
            incarnation=seat.incarnation, first_round=next_round,
            public_key=point(self._agreement), encapsulation_key=self._decapsulation.public, signer=self._credentials)
        self._offer.signature = self._identity.sign("key-offer", key_offer(self._offer))
        self.tell(offer_made=self._offer)
        print(f"leads slot {seat.slot}", flush=True)

    def _on_offers_published(self, published):
        for offer in published.offers:
            seat = self._leaders.seats[offer.slot]
            if offer.slot in self._up or (offer.holder, offer.incarnation, offer.term) != (seat.holder, seat.incarnation, seat.since_term):
                continue
            assert sha(offer.signer.public_key) == offer.holder
            verify(offer.signer.public_key, "key-offer", key_offer(offer), offer.signature)
            key = ec.generate_private_key(ec.SECP256R1())
            encapsulated, ciphertext = stranger_kem.encapsulate(offer.encapsulation_key)
            answer = self.message(
                "KeyAnswer", offer_hash=sha(key_offer(offer)), party=self._identity.id,
                incarnation=self._incarnation, public_key=point(key), ciphertext=ciphertext,
                signer=self._credentials)
            answer.signature = self._identity.sign("key-answer", key_answer(answer))
            self._up[offer.slot] = Channel(*agree(key, offer.public_key, encapsulated, offer, answer), offer.first_round, holds=False)
            self._send(offer.holder, answer=answer)
            self._to_holder(offer.slot, CONFIRM, confirm={"nonce": self._nonce})
        self._when_keyed()

    def _when_keyed(self):
        if len(self._confirmed) == len(self._leaders.seats):
            self.tell(keys_established={"term": self._leaders.term})

    def _on_round_opened(self, spec):
        verify(self._server_key, "round-spec", round_spec(spec), spec.signature)
        self._spec = spec
        self._digest = sha(round_spec(spec))
        self._uploaded = set()
        self._signed = None
        self._agreed = False
        self._asked = None
        self._masks = {}
        for party, channel in self._down.items():
            if self._slot is not None and party in spec.participants and channel.nonce:
                self._masks[party] = (channel.nonce, channel.seed(spec.round, self._mask_place(self._slot, channel.nonce)))
        self._key = secrets.token_bytes(32)
        self._locked = None
        if refusal := self._refusal(spec):
            self._spec = None
            self.tell(declined={"round": spec.round, "reason": refusal, "cause": REFUSED})
            if self._slot is not None:
                self.tell(leader_refused={"round": spec.round, "reason": refusal})
        elif self._identity.id in spec.participants:
            self._answer(spec)
        elif self._slot is not None:
            self._submit(LOCKED_SUM, 0, self._lock(self._zeros()))

    def _refusal(self, spec):
        if spec.k_min < 3 or len(self._leaders.seats) < 2 or not spec.checksum:
            return "this node needs three parties, two leaders and a checksum"
        details = spec.details
        is_training = details.purpose <= CALIBRATION and not (spec.training.stage or details.gradient or details.metrics)
        if not (is_training and details.exact and spec.path and not details.contributors.withheld):
            return "this node knows only exact averaging with locked sums"
        for group in groups_of(spec):
            if self._identity.id in group:
                if len(group) < 3 or self._group not in (None, group):
                    return "this node keeps its group of at least three parties"
                self._group = group
        return None

    def _is_whole(self, parties):
        return len(parties) >= self._spec.k_min and all(group <= parties or not group & parties for group in groups_of(self._spec))

    def _answer(self, spec):
        model = b"".join(
            f.piece for f in self.call("Coordinator/FetchModel", "unary_stream", self.message("ModelRequest", round=spec.round)))
        assert sha(model) == spec.model_hash
        after = list(before := struct.unpack(f"<{spec.training.dimension}f", model))
        samples, loss, right = self._trainer.train(after, spec.training)
        update = (samples * (a - b) for a, b in zip(after, before))
        vector = answer_of(spec, [list(itertools.islice(update, size)) for size in self._sizes], samples, loss, right)
        for seat in self._leaders.seats:
            vector.add(self._up[seat.slot].seed(spec.round, self._mask_place(seat.slot, self._nonce)), -1)
        header = {"nonce_hash": sha(self._nonce)}
        if self._slot is not None:
            self._lock(vector)
            if spec.path == IMMEDIATE:
                header |= {"has_key": True, "summed_parties": sha(party_set(self._contributions(self._locked)))}
        self._submit(MASKED, 0, vector, **header)

    def _zeros(self):
        spec = self._spec
        is_update = spec.details.purpose != CALIBRATION
        counters = 17 + spec.details.wide_values * is_update + 1 + 4 * spec.details.tensors
        return Vector(spec.encoding.ring_bits, [0] * (spec.training.dimension if is_update else 1), [0] * (counters + 4))

    def _lock(self, vector, sign=1):
        """Adds the sum of all masks that this leader holds, and the mask of its key."""
        self._locked = set(self._masks)
        for seed in [seed for _, seed in self._masks.values()] + [self._key]:
            vector.add(seed, sign)
        return vector

    def _contributions(self, parties):
        return [self.message("Contribution", party=party, nonce_hash=sha(self._masks[party][0])) for party in parties]

    def _mask_place(self, slot, nonce):
        return mask_place(self._run, self._spec.round, slot, nonce, sha(leader_set(self._leaders)), self._digest)

    def _submit(self, kind, attempt, vector, **header):
        words, lanes = vector.packed() if vector else (b"", b"")
        header |= {"key": {"round": self._spec.round, "attempt": attempt, "kind": kind}, "byte_length": len(words), "lanes": lanes}
        frames = [self.message("VectorFrame", header=header)]
        frames += [self.message("VectorFrame", piece=words[i:i + PIECE]) for i in range(0, len(words), PIECE)]
        if header.get("has_key"):
            frames.append(self.message("VectorFrame", lock_key=self._key))
        self.call("Coordinator/SubmitVector", "stream_unary", iter(frames))

    def _on_parties_expected(self, expected):
        if not self._spec or self._signed or self._uploaded:
            return
        parties = set(self._spec.participants) - set(expected.absent)
        if self._is_whole(parties) and parties <= set(self._masks):
            self._sign(1, self._contributions(parties))

    def _on_holdings_asked(self, asked):
        if self._signed and asked.attempt > self._signed.digest.attempt:
            self._signed = None
            self._agreed = False
        statement = text("uploaded-set") + self._run + u64(asked.round) + i32(asked.attempt) + sha(party_set(asked.uploaded))
        verify(self._server_key, "uploaded-set", statement, asked.signature)
        self._uploaded = {
            (c.party, c.nonce_hash) for c in asked.uploaded if c.party in self._masks and sha(self._masks[c.party][0]) == c.nonce_hash}
        self.tell(holdings_reported={"round": asked.round, "attempt": asked.attempt, "holdings": [party for party, _ in self._uploaded]})

    def _on_intersection_proposed(self, proposed):
        chosen = {(c.party, c.nonce_hash) for c in proposed.intersection}
        if self._signed or not self._is_whole({party for party, _ in chosen}) or not chosen <= self._uploaded:
            self.tell(leader_refused={"round": proposed.round, "reason": "the intersection is not one that this leader can unmask"})
            return
        self._sign(proposed.attempt, proposed.intersection)

    def _sign(self, attempt, contributions):
        self._summed = {c.party for c in contributions}
        digest = self.message(
            "RoundDigest", run=self._run, term=self._leaders.term, round=self._spec.round, attempt=attempt, spec=self._digest,
            leaders=sha(leader_set(self._leaders)), intersection=sha(party_set(contributions)))
        self._signed = self.message(
            "SignedDigest", slot=self._slot, digest=digest, signature=self._identity.sign("round-digest", round_digest(digest)))
        self._digests[digest.round, attempt, self._slot] = self._signed
        self.tell(digest_signed=self._signed)
        for seat in self._leaders.seats:
            if seat.slot != self._slot:
                self._to_holder(seat.slot, DIGEST, attempt, digest=self._signed)
        self._when_signed()

    def _when_signed(self):
        if not self._spec or not self._signed:
            return
        own = self._signed.digest
        digests = [self._digests.get((own.round, own.attempt, s.slot)) for s in self._leaders.seats]
        if None not in digests:
            self._agreed = all(d.digest == own for d in digests)
            self.tell(digests_reported={"round": own.round, "attempt": own.attempt, "digests": digests})
            self._when_asked()

    def _on_release_asked(self, asked):
        self._asked = asked.attempt
        self._when_asked()

    def _when_asked(self):
        if not self._agreed or self._asked != self._signed.digest.attempt:
            return
        self._agreed = False  # once
        counts = self._identity.id in self._summed or self._identity.id not in self._spec.participants
        if counts and self._summed == self._locked:
            self._submit(SUM, self._asked, None, has_key=True, completes_locked=True)
            return
        total = self._lock(self._zeros(), -1) if counts else self._zeros()
        for party in self._summed:
            total.add(self._masks[party][1], 1)
        self._submit(SUM, self._asked, total, completes_locked=counts)

    def _on_replaced(self, replaced):
        if self._spec:
            self.tell(declined={"round": replaced.round, "reason": "this node hands nothing on within a round", "cause": REFUSED})
        self._seat(replaced.leaders, replaced.round + 1)
        self._on_offers_published(self.message("OffersPublished", offers=[replaced.offer]))

    def _on_slot_offered(self, asked):
        self.tell(leader_refused={"round": asked.round, "reason": "this node takes and gives no slot within a round"})

    _on_replacement_asked = _on_slot_offered

    def _on_round_committed(self, over):
        self._spec = None
        self._digests = {key: signed for key, signed in self._digests.items() if key[0] > over.round}
        for channel in (*self._up.values(), *self._down.values()):
            channel.close(over.round)
        print(f"round {over.round} over", flush=True)

    _on_round_aborted = _on_round_committed

    def _send(self, receiver, **frame):
        self._link.put(self.message("Envelope", peer=receiver, content=self.message("PeerFrame", **frame).SerializeToString()))

    def _to_holder(self, slot, kind, attempt=0, **content):
        seat = self._leaders.seats[slot]
        self._seal(self._up[slot], seat, seat.holder, True, kind, attempt, content)

    def _seal(self, channel, seat, receiver, to_holder, kind, attempt, content):
        term = seat.since_term if kind == CONFIRM else self._leaders.term
        number = channel.oldest if kind == CONFIRM else self._spec.round
        place = seal_place(self._run, term, number, attempt, self._identity.id, receiver, seat.slot, kind)
        sequence, ciphertext = channel.seal(number, place, self.message("PeerContent", **content).SerializeToString())
        self._send(receiver, sealed={
            "slot": seat.slot, "term": term, "round": number, "attempt": attempt, "kind": kind,
            "sequence": sequence, "to_holder": to_holder,
            "ciphertext": ciphertext})

    def _on_peer(self, envelope):
        frame = type(self.message("PeerFrame")).FromString(envelope.content)
        if frame.HasField("answer") and not envelope.refused and self._slot is not None:
            answer = frame.answer
            assert envelope.peer == answer.party == sha(answer.signer.public_key) and answer.offer_hash == sha(key_offer(self._offer))
            verify(answer.signer.public_key, "key-answer", key_answer(answer), answer.signature)
            encapsulated = self._decapsulation.decapsulate(answer.ciphertext)
            agreed = agree(self._agreement, answer.public_key, encapsulated, self._offer, answer)
            channel = Channel(*agreed, self._offer.first_round, holds=True)
            channel.public_key = answer.signer.public_key
            self._down[envelope.peer] = channel
        elif frame.HasField("sealed") and not envelope.refused:
            self._on_sealed(envelope.peer, frame.sealed)

    def _on_sealed(self, sender, said):
        channel = self._down.get(sender) if said.to_holder else self._up.get(said.slot)
        place = seal_place(self._run, said.term, said.round, said.attempt, sender, self._identity.id, said.slot, said.kind)
        plaintext = channel and channel.open(said.round, place, said.sequence, said.ciphertext)
        if plaintext is None:
            return
        content = type(self.message("PeerContent")).FromString(plaintext)
        seat = self._leaders.seats[said.slot]
        if said.kind == CONFIRM and said.to_holder:
            channel.nonce = content.confirm.nonce
            self._seal(channel, seat, sender, False, CONFIRM, 0, {"confirm": {}})
        elif said.kind == CONFIRM:
            self._confirmed.add(said.slot)
            self._when_keyed()
        elif said.kind == DIGEST:
            verify(channel.public_key, "round-digest", round_digest(content.digest.digest), content.digest.signature)
            self._digests[said.round, said.attempt, content.digest.slot] = content.digest
            self._when_signed()


if __name__ == "__main__":
    sys.exit(0 if Node(*sys.argv[1:]).run() else 1)
