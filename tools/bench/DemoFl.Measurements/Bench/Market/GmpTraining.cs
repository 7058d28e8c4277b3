using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>
/// Paillier baseline on GMP (gmpy2) with the same encryptions, products and sums as our steps. Exponentiations are either independent, as
/// in Paillier libraries, or use precomputed tables larger than ours.
/// </summary>
internal static class GmpTraining
{
    /// <summary>Two owners run concurrently. As in ours, tables shared by all steps are precomputed outside the timing.</summary>
    private const string Script = """
        import secrets, sys, time
        from concurrent.futures import ProcessPoolExecutor
        from functools import reduce
        from gmpy2 import invert, mpz, powmod
        n, has_tables, owners, columns, steps = mpz(sys.argv[1]), *map(int, sys.argv[2:])
        m = n * n
        times = lambda a, b: a * b % m
        def powers(number, count):
            all = [mpz(1)]
            while len(all) < count:
                all.append(all[-1] * number % m)
            return all
        def product(tables, exponents, bits, digit):
            total = mpz(1)
            for shift in range(bits - digit, -1, -digit):
                total = powmod(total, 1 << digit, m) if total > 1 else total
                for table, exponent in zip(tables, exponents):
                    total = total * table[exponent >> shift & (1 << digit) - 1] % m
            return total
        zero, zeros = powmod(secrets.randbelow(n), n, m), []
        while has_tables and len(zeros) < n.bit_length() // 16:
            zeros.append(powers(zero, 256))
            zero = powmod(zero, 256, m)
        def seal(number):
            hiding = product(zeros, secrets.token_bytes(len(zeros)), 8, 8) if has_tables else powmod(secrets.randbelow(n), n, m)
            return (1 + number * n) * hiding % m
        def answer(model):
            tables = has_tables and [powers(weight, 32) for weight in model]
            back, sums = powmod(invert(reduce(times, model), m), 1 << 29, m), []
            for column in model:
                factors = [secrets.randbits(30) for weight in model]
                sum = product(tables, factors, 30, 5) if has_tables else reduce(times, map(powmod, model, factors, [m] * columns))
                sums.append(seal(secrets.randbits(1000)) * sum % m * back % m)
            return sums
        with ProcessPoolExecutor(2) as two:
            list(two.map(abs, range(2)))
            begin = time.perf_counter()
            model = last = [seal(0) for column in range(columns)]
            for step in range(steps):
                next = [reduce(times, weights) for weights in zip(*two.map(answer, [model] * owners))]
                on = [w * powmod(a * powmod(invert(b, m), 1 << 29, m) % m, 205 << 21, m) % m for w, a, b in zip(next, model, last)]
                model, last = on, model
            print(time.perf_counter() - begin)
        """;

    /// <summary>Seconds for the given steps; null without gmpy2.</summary>
    public static async Task<double?> RunAsync(PaillierPublicKey key, bool hasTables, int owners, int columns, int steps) =>
        await PeerPython.RunAsync(Script, $"{key.N}", hasTables ? "1" : "0", $"{owners}", $"{columns}", $"{steps}") is [[var seconds]]
            ? seconds
            : null;
}
