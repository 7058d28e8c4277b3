using System.Text;

namespace DemoFl.Sdk;

/// <summary>Passes on each message of a host, all of which write whole lines. As thread-safe as the receiver.</summary>
internal sealed class LineWriter(Action<string> receive) : TextWriter
{
    public override Encoding Encoding => Encoding.Unicode;

    public override void WriteLine(string? value) => receive(value ?? "");

    public override void Write(char value) => throw new NotSupportedException("Hosts write whole lines.");
}
