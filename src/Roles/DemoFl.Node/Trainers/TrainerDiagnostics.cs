using DemoFl.V1;

namespace DemoFl.Node.Trainers;

/// <summary>Reads the diagnostics in a trainer's reply, within the bounds of trainer.proto. They may quote the owner's data.</summary>
internal static class TrainerDiagnostics
{
    public const int MaxPerReply = 64;
    public const int MaxText = 2000;

    private const int MaxCode = 64;
    private const int MaxSubject = 256;

    public static IEnumerable<Diagnostic> Read(IEnumerable<TrainerDiagnostic> sent) =>
        sent.Take(MaxPerReply).Where(one => !string.IsNullOrWhiteSpace(one.Text)).Select(DiagnosticOf);

    /// <summary>A well-formed code need not be declared: it may be the owner's own.</summary>
    private static Diagnostic DiagnosticOf(TrainerDiagnostic sent)
    {
        string text = LineOf(sent.Text, MaxText);
        var diagnostic = IsCode(sent.Code) ? new Diagnostic(sent.Code, LineOf(sent.Subject, MaxSubject), text) : GeneralCodes.OfText(text);
        return diagnostic.ForOwner() with { Severity = sent.IsNote ? DiagnosticSeverity.Note : DiagnosticSeverity.Warning };
    }

    private static bool IsCode(string code)
    {
        if (code.Length is 0 or > MaxCode || !char.IsAsciiLetterLower(code[0]))
        {
            return false;
        }

        return code.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
    }

    private static string LineOf(string text, int limit)
    {
        var runes = text.EnumerateRunes().Take(limit);
        var printable = runes.Select(rune => System.Text.Rune.IsControl(rune) ? " " : rune.ToString());
        return string.Concat(printable);
    }
}
