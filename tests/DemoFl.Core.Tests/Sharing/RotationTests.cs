namespace DemoFl.Sharing.Tests;

public sealed class RotationTests
{
    private static readonly byte[] Key = [.. Enumerable.Range(0, Rotation.KeySize).Select(i => (byte)i)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(100)]
    [InlineData(4096)]
    [InlineData(4097)]
    [InlineData(10_000)]
    public void TurnBack_AfterTurn_GivesTheSameValues(int length)
    {
        float[] values = Uniform(length, 3),
            turned = [.. values];
        var rotation = new Rotation(Key, length);
        rotation.Turn(turned);
        Assert.Equal(Length(values), Length(turned), 1e-4);
        rotation.TurnBack(turned);
        for (var i = 0; i < length; i++)
            Assert.Equal(values[i], turned[i], 1e-5f);
    }

    /// <summary>A single spike at any position is spread into many values of equal magnitude.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(4_096)]
    [InlineData(5_000)]
    [InlineData(9_999)]
    public void Turn_OneLargeValue_SpreadsIt(int at)
    {
        var values = new float[10_000];
        values[at] = 64;
        new Rotation(Key, values.Length).Turn(values);
        Assert.InRange(values.Max(Math.Abs), 1, 5);
    }

    [Fact]
    public void Turn_WithAnotherKey_IsAnotherRotation()
    {
        float[] one = Uniform(100, 3),
            other = [.. one];
        new Rotation(Key, 100).Turn(one);
        new Rotation(new byte[Rotation.KeySize], 100).Turn(other);
        Assert.NotEqual(one, other);
    }

    /// <summary>
    /// The definition: signs from the keystream's bits, lowest first, then the Hadamard matrix (-1)^popcount(row AND column).
    /// </summary>
    [Fact]
    public void Turn_OneBlock_EqualsTheMatrix()
    {
        const int Length = 16;
        float[] values = Uniform(Length, 5),
            turned = [.. values];
        new Rotation(Key, Length).Turn(turned);
        byte[] signs = KeystreamOf(Key, Length / 8);
        for (var row = 0; row < Length; row++)
        {
            double sum = 0;
            for (var column = 0; column < Length; column++)
            {
                var flips = System.Numerics.BitOperations.PopCount((uint)(row & column)) + (signs[column / 8] >> (column % 8));
                sum += (flips % 2 == 0 ? 1 : -1) * values[column];
            }

            Assert.Equal(sum / 4, turned[row], 1e-5);
        }
    }

    private static byte[] KeystreamOf(byte[] key, int length)
    {
        using var aes = System.Security.Cryptography.Aes.Create();
        aes.Key = key;
        return aes.EncryptEcb(new byte[16], System.Security.Cryptography.PaddingMode.None)[..length];
    }

    private static float[] Uniform(int length, int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, length).Select(_ => (float)((2 * random.NextDouble()) - 1))];
    }

    private static double Length(float[] values) => Math.Sqrt(values.Sum(v => (double)v * v));
}
