using System.Text;

namespace DemoFl.Cli.Output;

/// <summary>Writes UTF-8 to pipes and files. .NET would use the console's code page on Windows, and the locale's elsewhere.</summary>
internal static class RedirectedOutput
{
    public static void UseUtf8()
    {
        if (Console.OutputEncoding.CodePage == Encoding.UTF8.CodePage)
        {
            return;
        }

        // Setting Console.OutputEncoding instead would change the code page of the user's shell for good.
        if (Console.IsOutputRedirected)
        {
            Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        }

        if (Console.IsErrorRedirected)
        {
            Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });
        }
    }
}
