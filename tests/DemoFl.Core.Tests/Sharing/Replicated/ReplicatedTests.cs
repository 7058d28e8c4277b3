using System.Numerics;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Sharing.Tests.Replicated;

/// <summary>Checks computation on replicated secret shares against plaintext arithmetic.</summary>
public sealed class ReplicatedTests
{
    private static readonly Random Random = new(11);
    private static readonly Int192[] Some = [.. Enumerable.Range(0, 150).Select(_ => Any())];

    [Fact]
    public void Int192_Arithmetic_IsThatOfIntegers()
    {
        foreach (var (a, b) in Some.Zip(Enumerable.Reverse(Some)))
        {
            Assert.Equal(InRing(Signed(a) + Signed(b)), Signed(a + b));
            Assert.Equal(InRing(Signed(a) - Signed(b)), Signed(a - b));
            Assert.Equal(InRing(Signed(a) * Signed(b)), Signed(a * b));
            Assert.Equal(InRing(Signed(a) << 17), Signed(a << 17));
        }

        Assert.Equal([-5, long.MinValue, 7], new Int192[] { -5, long.MinValue, 7 }.Select(x => (long)Signed(x)));
    }

    [Fact]
    public async Task Multiply_SharedNumbers_OpensTheProducts()
    {
        var left = ThreeLeaders.Split(Some, Random);
        var right = ThreeLeaders.Split([.. Enumerable.Reverse(Some)], Random);
        foreach (
            var products in await new ThreeLeaders().DoAsync(async p =>
                await p.OpenAsync(p.Plus(await p.MultiplyAsync(await p.ShareAsync(left[p.Index]), await p.ShareAsync(right[p.Index])), 3))
            )
        )
        {
            Assert.Equal(Some.Zip(Enumerable.Reverse(Some), (a, b) => (a * b) + 3), products);
        }
    }

    /// <summary>Values near zero, at the extremes and in between, with one, two or three dealers.</summary>
    [Theory]
    [InlineData(64, 150)]
    [InlineData(65, 70)]
    [InlineData(31, 3)]
    [InlineData(2, 0)]
    public async Task Signs_OfNumbersOfTwoWidths_AreTheirs(int width, int others)
    {
        Int192[] wide = [0, -1, 1, new(0, 0, 1UL << 63), new(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue >> 1), .. Some.Take(others)];
        long least = long.MinValue >> Math.Max(0, 64 - width);
        Int192[] narrow = [0, -1, least, -1 - least, .. Some.Take(others).Select(x => (Int192)((long)x.Low >> Math.Max(0, 64 - width)))];
        var first = ThreeLeaders.Split(wide, Random);
        var second = ThreeLeaders.Split(narrow, Random);
        foreach (
            var signs in await new ThreeLeaders().DoAsync(async p =>
            {
                var signs = await Signs.OfAsync(
                    p,
                    (await p.ShareAsync(first[p.Index]), Signs.Wide),
                    (await p.ShareAsync(second[p.Index]), width)
                );
                return (
                    Wide: await p.OpenAsync(await p.NumbersAsync(signs[0], wide.Length)),
                    Narrow: await p.OpenAsync(await p.NumbersAsync(signs[1], narrow.Length))
                );
            })
        )
        {
            Assert.Equal(wide.Select(x => (Int192)(Signed(x) < 0 ? 1 : 0)), signs.Wide);
            Assert.Equal(narrow.Select(x => (Int192)(Signed(x) < 0 ? 1 : 0)), signs.Narrow);
        }
    }

    [Fact]
    public void WidthFor_Bound_IsTheLeastThatHoldsItWithItsSign() =>
        Assert.Equal([2, 3, 3, 4, 64, 128], new Int128[] { 1, 2, 3, 4, long.MaxValue, Int128.MaxValue }.Select(Signs.WidthFor));

    [Fact]
    public async Task Widen_NumbersThatWereSharedIn64Bits_AreWhatTheyWere()
    {
        long[] numbers =
        [
            0,
            1,
            -1,
            -Signs.Widest,
            Signs.Widest - 1,
            .. Enumerable.Range(0, 200).Select(_ => Random.NextInt64(-(1L << 45), 1L << 45)),
        ];
        long[][] parts =
        [
            .. Enumerable.Range(0, 2).Select(_ => numbers.Select(_ => Random.NextInt64(long.MinValue, long.MaxValue)).ToArray()),
        ];
        parts = [.. parts, [.. numbers.Select((x, i) => x - parts[0][i] - parts[1][i])]];
        foreach (
            var opened in await new ThreeLeaders().DoAsync(async p =>
                await p.OpenAsync(await Signs.WidenAsync(p, await p.ShareAsync(parts[p.Index])))
            )
        )
        {
            Assert.Equal(numbers.Select(x => (Int192)x), opened);
        }
    }

    [Fact]
    public async Task Shuffle_Groups_KeepsWhatIsInThemTogetherAndTellsNobodyTheOrder()
    {
        Int192[] numbers = [.. Enumerable.Range(0, 60).Select(i => (Int192)i)],
            squares = [.. numbers.Select(x => x * x)];
        var one = ThreeLeaders.Split(numbers, Random);
        var other = ThreeLeaders.Split(squares, Random);
        var orders = new HashSet<string>();
        for (int turn = 0; turn < 5; turn++)
        {
            var opened = (
                await new ThreeLeaders().DoAsync(async p =>
                {
                    var rows = await p.ShuffleAsync([await p.ShareAsync(one[p.Index]), await p.ShareAsync(other[p.Index])], 20);
                    return (First: await p.OpenAsync(rows[0]), Second: await p.OpenAsync(rows[1]));
                })
            )[turn % 3];
            Assert.Equal(opened.First.Select(x => x * x), opened.Second);
            for (int group = 0; group < 60; group += 20)
            {
                Assert.Equal(numbers[group..(group + 20)], opened.First[group..(group + 20)].OrderBy(x => x.Low));
                orders.Add(string.Join(' ', opened.First[group..(group + 20)].Select(x => x.Low % 20)));
            }
        }

        Assert.Equal(15, orders.Count);
    }

    /// <summary>
    /// Except for revealed values, everything a party receives is masked by a keystream that it lacks. Changing that key changes every
    /// word, each by a different amount, so no mask is reused.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task View_UnderAnotherUnseenKey_IsAnotherInEveryWord(int curious)
    {
        byte[][] keys = [.. Enumerable.Range(1, 3).Select(i => Enumerable.Repeat((byte)i, 16).ToArray())],
            others = [.. keys];
        others[(curious + 2) % 3] = [.. Enumerable.Repeat((byte)99, 16)];
        var inputs = ThreeLeaders.Split(Some, new Random(3));
        ulong[] one = await ViewAsync(keys);
        ulong[] other = await ViewAsync(others);
        Assert.Equal(one.Length, other.Length);
        Assert.Equal(one.Length, one.Zip(other, (a, b) => a - b).Append(0UL).Distinct().Count() - 1);

        async Task<ulong[]> ViewAsync(byte[][] with)
        {
            var leaders = new ThreeLeaders(with);
            await leaders.DoAsync(async p =>
            {
                var shared = await p.ShareAsync(inputs[p.Index]);
                await p.ShuffleAsync([await p.MultiplyAsync(shared, shared)], shared.Count);
                await Signs.WidenAsync(p, shared);
                return await p.NumbersAsync((await Signs.OfAsync(p, (shared, Signs.Wide)))[0], shared.Count);
            });
            return
            [
                .. leaders
                    .Received[curious]
                    .SelectMany(m => Enumerable.Range(0, m.Length / 8).Select(i => BitConverter.ToUInt64(m, 8 * i))),
            ];
        }
    }

    [Fact]
    public async Task Exchange_OtherLengthThanExpected_IsRefused()
    {
        var leaders = new ThreeLeaders();
        var refused = await Assert.ThrowsAsync<InvalidDataException>(() =>
            leaders.DoAsync(async p => await p.ShareAsync(new Int192[p.Index + 1]))
        );
        Assert.StartsWith("A party has sent", refused.Message, StringComparison.Ordinal);
    }

    private static Int192 Any() =>
        new(
            (ulong)Random.NextInt64(long.MinValue, long.MaxValue),
            (ulong)Random.NextInt64(long.MinValue, long.MaxValue),
            (ulong)Random.NextInt64(long.MinValue, long.MaxValue)
        );

    private static BigInteger InRing(BigInteger value)
    {
        var size = BigInteger.One << 192;
        var rest = ((value % size) + size) % size;
        return rest >= size / 2 ? rest - size : rest;
    }

    private static BigInteger Signed(Int192 x) => (new BigInteger((long)x.High) << 128) + (new BigInteger(x.Middle) << 64) + x.Low;
}
