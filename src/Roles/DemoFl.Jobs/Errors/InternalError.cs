using System.Diagnostics;
using DemoFl.Reporting;
using DemoFl.Storage;

namespace DemoFl.Jobs.Errors;

/// <summary>An <see cref="ArgumentException"/> that neither the user's input nor the machine has caused.</summary>
internal static class InternalError
{
    public static bool Is(Exception e) => e is ArgumentException argument && !argument.IsDueToInput() && !IsFromPlatform(argument);

    /// <summary>Names the innermost method of the program, so that a report of this one line locates the bug.</summary>
    public static string Line(Exception e)
    {
        var methods = new StackTrace(e).GetFrames().Select(frame => frame.GetMethod());
        var own = methods.FirstOrDefault(method => method?.DeclaringType?.Namespace?.Split('.') is [nameof(DemoFl), ..]);
        string place = own is null ? "a library" : $"{own.DeclaringType}.{own.Name}";
        return TextTable.Printable($"Internal error in {place}: {e.Message.TrimEnd('.')}. This is a bug in DemoFl; please report it.");
    }

    /// <summary>The checks of a user's paths and ports that are left to .NET.</summary>
    private static bool IsFromPlatform(ArgumentException e) =>
        e switch
        {
            ArgumentNullException => false,

            // A path is empty, or has a NUL character.
            { ParamName: "path" or "fileName" or "sourceFileName" or "destFileName" } => true,
            ArgumentOutOfRangeException { ParamName: "port" } => true,

            // A file exceeds the size limit of the process or the file system (EFBIG).
            ArgumentOutOfRangeException { ParamName: "value" } => e.TargetSite?.DeclaringType?.Namespace
                is "System.IO"
                    or "System.IO.Strategies",
            _ => false,
        };
}
