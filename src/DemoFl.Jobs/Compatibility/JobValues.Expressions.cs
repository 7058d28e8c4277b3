using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

public sealed partial class JobValues
{
    /// <summary>The rewriting that <see cref="SubmittedExpressions"/> applies to each text.</summary>
    internal Func<string, string> WriteOut { get; private init; } = RNotation.WriteOut;

    /// <summary>Whether the texts are those of a job that has already been accepted.</summary>
    internal bool HasStoredExpressions => WriteOut != RNotation.WriteOut;

    /// <summary>The same settings for a stored job, whose texts stay as they are. Release 6 and earlier submitted them so.</summary>
    internal JobValues WithStoredExpressions() => new(this) { WriteOut = text => text };

    /// <summary>The same settings as earlier releases submitted them. Release 7 wrote out only <c>%in%</c>.</summary>
    internal JobValues[] WithEarlierExpressions()
    {
        // Release 8 rewrote alike, but accepted as.Date of a time. A delegate of its own marks its texts as stored.
        bool convertsDates = Texts.Values.Any(text => text.Contains("as.Date", StringComparison.Ordinal));
        JobValues[] ofRelease8 = convertsDates ? [new(this) { WriteOut = text => RNotation.WriteOut(text) }] : [];
        return SubmittedExpressions.AreIn(this)
            ? [.. ofRelease8, new(this) { WriteOut = RMembership.WriteOut }, WithStoredExpressions()]
            : ofRelease8;
    }
}
