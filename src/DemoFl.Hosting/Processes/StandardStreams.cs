using System.Text;

namespace DemoFl.Hosting.Processes;

/// <summary>The streams of the running command: the console's, or those of an <see cref="InProcessCommand"/>.</summary>
internal static class StandardStreams
{
    private static readonly AsyncLocal<Streams?> Redirected = new();
    private static readonly Lock Gate = new();
    private static TextWriter? _router;

    /// <summary>Whether the running command has its process to itself, and with it the signals and the heap.</summary>
    public static bool OwnsProcess => Redirected.Value is null;

    public static TextReader Input => Redirected.Value?.Input ?? Console.In;

    public static TextWriter Output => Redirected.Value?.Output ?? Console.Out;

    /// <summary>Unlike <see cref="Console.Error"/>, this writer stays the command's when a web server's handler uses it.</summary>
    public static TextWriter Error => Redirected.Value?.Error ?? Console.Error;

    /// <summary>Sets the streams of the caller and of the work that it starts, including their <see cref="Console.Error"/>.</summary>
    public static void Redirect(TextReader input, TextWriter output, TextWriter error)
    {
        lock (Gate)
        {
            if (Console.Error != _router)
            {
                Console.SetError(new ErrorRouter(Console.Error));
                _router = Console.Error;
            }
        }

        Redirected.Value = new Streams(input, output, TextWriter.Synchronized(error));
    }

    private sealed record Streams(TextReader Input, TextWriter Output, TextWriter Error);

    private sealed class ErrorRouter(TextWriter console) : TextWriter
    {
        public override Encoding Encoding => Target.Encoding;

        private TextWriter Target => Redirected.Value?.Error ?? console;

        public override void Write(char value) => Target.Write(value);

        public override void Write(char[] buffer, int index, int count) => Target.Write(buffer, index, count);

        public override void Write(string? value) => Target.Write(value);

        public override void WriteLine(string? value) => Target.WriteLine(value);

        public override void Flush() => Target.Flush();
    }
}
