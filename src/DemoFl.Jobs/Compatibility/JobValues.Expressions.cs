using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

public sealed partial class JobValues
{
    /// <summary>The rewriting that <see cref="SubmittedExpressions"/> applies to each text.</summary>
    internal Func<string, string> WriteOut { get; private init; } = RNotation.WriteOut;

    /// <summary>The same settings for a stored job, whose texts stay as they are. Release 6 and earlier submitted them so.</summary>
    internal JobValues WithStoredExpressions() => new(this) { WriteOut = text => text };

    /// <summary>The same settings as release 7 submitted them, which wrote out only <c>%in%</c>, and as those before it did.</summary>
    internal JobValues[] WithEarlierExpressions() =>
        SubmittedExpressions.AreIn(this) ? [new(this) { WriteOut = RMembership.WriteOut }, WithStoredExpressions()] : [];
}
