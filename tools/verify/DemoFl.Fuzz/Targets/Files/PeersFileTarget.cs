using System.Security.Cryptography;
using System.Text;
using DemoFl.Jobs;

namespace DemoFl.Fuzz;

/// <summary>A peers file: nothing is wrong with a list that is taken, and it comes back the same from its own text.</summary>
internal sealed class PeersFileTarget() : FileTarget("peers-file", InputForm.Text)
{
    private static readonly string[] Keys = [.. new byte[] { 1, 2, 3, 4 }.Select(KeyOf)];

    public override IReadOnlyList<string> Words { get; } =
        ["run", "institutions", "a https://a.example:7070 ", "https://", ":443", "[::1]", "%", "é", "- ", .. Keys];

    public override IEnumerable<byte[]> Seeds()
    {
        yield return Encoding.UTF8.GetBytes($"""
            # ours
            run: spring
            institutions:
              - a https://a.example:7070 {Keys[0]}
              - b https://192.0.2.7:443/ {Keys[1]}
              - c https://[2001:db8::1]:7070 {Keys[2]}
            """);
        yield return Encoding.UTF8.GetBytes(
            $"{{institutions: ['a HTTPS://a:1 {Keys[1]}', 'b https://b:1 {Keys[2]}', 'c https://c:1 {Keys[3]}'], run: '7'}}");
    }

    public override string Read(byte[] input)
    {
        var list = PeersFile.Read(Write("peers.yaml", input));
        BrokenPromiseException.Unless(list.Errors().Count == 0, "a list was taken with which something is wrong");
        string text = PeersFile.Format(list);
        var again = PeersFile.Read(Write("again.yaml", Encoding.UTF8.GetBytes(text)));
        BrokenPromiseException.Unless(
            text == PeersFile.Format(again) && list.Digest == again.Digest, "a list that was taken is another one when it is read back");
        return string.Join(' ', list.Members.Select(m => m.Address.HostNameType));
    }

    public override bool IsRefusal(Exception e) => e is SettingsException;

    /// <summary>The public key of a number that everybody knows.</summary>
    private static string KeyOf(byte secret)
    {
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [.. new byte[31], secret] });
        return Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
    }
}
