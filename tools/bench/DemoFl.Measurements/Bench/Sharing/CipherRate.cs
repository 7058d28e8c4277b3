using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;

namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>How fast others encrypt on one core: <c>openssl speed</c>, or the platform where there is no such program.</summary>
/// <param name="Maker">Who does.</param>
/// <param name="BytesPerSecond">Measures the rate.</param>
internal sealed record CipherRate(string Maker, Func<double> BytesPerSecond)
{
    private const int BlockBytes = 16 * 1024;

    /// <summary>An AES-128 keystream.</summary>
    /// <param name="isQuick">To measure once and stay with that: <c>openssl speed</c> takes a second each time.</param>
    /// <param name="openssl">The program.</param>
    public static CipherRate OfKeystream(bool isQuick, string openssl = "openssl") => Find("aes-128-ctr", PlatformKeystream, isQuick, openssl);

    /// <summary>AES-256-GCM.</summary>
    /// <inheritdoc cref="OfKeystream" path="/param"/>
    public static CipherRate OfSealing(bool isQuick, string openssl = "openssl") => Find("aes-256-gcm", PlatformSealing, isQuick, openssl);

    private static CipherRate Find(string cipher, Func<double> platform, bool isQuick, string openssl) => OpensslSpeed(openssl, cipher) switch
    {
        null => new CipherRate("platform AES", platform),
        { } rate when isQuick => new CipherRate("openssl", () => rate),
        _ => new CipherRate("openssl", () => OpensslSpeed(openssl, cipher)!.Value),
    };

    private static double? OpensslSpeed(string program, string cipher)
    {
        var start = new ProcessStartInfo(program, $"speed -mr -elapsed -seconds 1 -bytes {BlockBytes} -evp {cipher}")
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var process = Process.Start(start)!;

            // The last part of +F:25:AES-128-CTR:5110071300.00 is bytes per second.
            var result = process.StandardOutput.ReadToEnd().Split('\n').FirstOrDefault(line => line.StartsWith("+F:", StringComparison.Ordinal));
            process.WaitForExit();
            return result is null ? null : double.Parse(result.Split(':')[^1], CultureInfo.InvariantCulture);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    [SuppressMessage("Security", "CA5358", Justification = "Nothing is encrypted: ECB does the work of counter mode.")]
    private static double PlatformKeystream()
    {
        using var aes = Aes.Create();
        aes.SetKey(new byte[16]);
        var (counters, keystream) = (new byte[BlockBytes], new byte[BlockBytes]);
        return RateOf(() => aes.EncryptEcb(counters, keystream, PaddingMode.None));
    }

    private static double PlatformSealing()
    {
        using var aes = new AesGcm(new byte[32], tagSizeInBytes: 16);
        var (nonce, tag, block) = (new byte[12], new byte[16], new byte[BlockBytes]);
        return RateOf(() => aes.Encrypt(nonce, block, block, tag));
    }

    private static double RateOf(Action encryptBlock)
    {
        const int Blocks = 8192;
        double seconds = InTurn.SecondsOf(() =>
        {
            for (var i = 0; i < Blocks; i++)
                encryptBlock();
        });
        return (double)Blocks * BlockBytes / seconds;
    }
}
