"""ML-KEM-768 (FIPS 203) for stranger.py, because Debian's `cryptography` lacks it. It is not constant-time, and only for tests."""

import hashlib
import secrets

Q = 3329
K = 3
ZETAS = [pow(17, int(f"{i:07b}"[::-1], 2), Q) for i in range(128)]


def pack(values, bits):
    return sum(value << (bits * i) for i, value in enumerate(values)).to_bytes(32 * bits, "little")


def unpack(data, bits):
    number = int.from_bytes(data, "little")
    return [number >> (bits * i) & (2**bits - 1) for i in range(256)]


def compress(poly, bits):
    return pack([((value << bits) + Q // 2) // Q % 2**bits for value in poly], bits)


def decompress(data, bits):
    return [(value * Q + 2 ** (bits - 1)) >> bits for value in unpack(data, bits)]


def ntt(poly):
    poly = list(poly)
    zetas = iter(ZETAS[1:])
    for half in (128, 64, 32, 16, 8, 4, 2):
        for start in range(0, 256, 2 * half):
            zeta = next(zetas)
            for j in range(start, start + half):
                term = zeta * poly[j + half]
                poly[j], poly[j + half] = (poly[j] + term) % Q, (poly[j] - term) % Q
    return poly


def inverse_ntt(poly):
    poly = list(poly)
    zetas = reversed(ZETAS)
    for half in (2, 4, 8, 16, 32, 64, 128):
        for start in range(0, 256, 2 * half):
            zeta = next(zetas)
            for j in range(start, start + half):
                poly[j], poly[j + half] = (poly[j] + poly[j + half]) % Q, zeta * (poly[j + half] - poly[j]) % Q
    return [value * 3303 % Q for value in poly]


def add(*polys):
    return [sum(values) % Q for values in zip(*polys)]


def multiply(f, g):
    product = []
    for i in range(0, 256, 2):
        gamma = 17 * ZETAS[i // 2] ** 2
        product += [f[i] * g[i] + f[i + 1] * g[i + 1] * gamma, f[i] * g[i + 1] + f[i + 1] * g[i]]
    return product


def dot(left, right):
    return add(*map(multiply, left, right))


def uniform(seed, row, column):
    stream = hashlib.shake_128(seed + bytes([column, row])).digest(3 * 384)
    candidates = [value for start in range(0, len(stream), 384) for value in unpack(stream[start:start + 384], 12)]
    return [value for value in candidates if value < Q][:256]


def noise(seed, number):
    nibbles = unpack(hashlib.shake_256(seed + bytes([number])).digest(128), 4)
    return [((nibble & 3).bit_count() - (nibble >> 2).bit_count()) % Q for nibble in nibbles]


def encrypt(key, message):
    """The shared secret and the ciphertext."""
    hashed = hashlib.sha3_512(message + hashlib.sha3_256(key).digest()).digest()
    seed = hashed[32:]
    t = [unpack(key[384 * i:384 * (i + 1)], 12) for i in range(K)]
    y = [ntt(noise(seed, i)) for i in range(K)]
    ciphertext = b""
    for i in range(K):
        column = [uniform(key[-32:], j, i) for j in range(K)]
        ciphertext += compress(add(inverse_ntt(dot(column, y)), noise(seed, K + i)), 10)
    v = add(inverse_ntt(dot(t, y)), noise(seed, 2 * K), decompress(message, 1))
    return hashed[:32], ciphertext + compress(v, 4)


def encapsulate(key):
    return encrypt(key, secrets.token_bytes(32))


class DecapsulationKey:
    """A fresh key pair, whose encapsulation key is `public`."""

    def __init__(self):
        rho, sigma, self._rejection = (secrets.token_bytes(32) for _ in range(3))
        self._s = [ntt(noise(sigma, i)) for i in range(K)]
        self.public = b""
        for i in range(K):
            row = [uniform(rho, i, j) for j in range(K)]
            self.public += pack(add(dot(row, self._s), ntt(noise(sigma, K + i))), 12)
        self.public += rho

    def decapsulate(self, ciphertext):
        u = [ntt(decompress(ciphertext[320 * i:320 * (i + 1)], 10)) for i in range(K)]
        v = decompress(ciphertext[320 * K:], 4)
        message = compress(add(v, [-value for value in inverse_ntt(dot(self._s, u))]), 1)
        secret, again = encrypt(self.public, message)
        return secret if again == ciphertext else hashlib.shake_256(self._rejection + ciphertext).digest(32)
