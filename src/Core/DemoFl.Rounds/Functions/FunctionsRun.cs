using System.Runtime.InteropServices;
using DemoFl.Functions;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// The coordinator's side of a job of site functions. It asks nothing by itself: the host poses each call of the driver as one round,
/// and the round's state is that call's <see cref="CallRecord"/>.
/// </summary>
internal sealed class FunctionsRun(int maxCalls) : IRoundSubject
{
    /// <summary>The task's name, and the subject of its rounds.</summary>
    public const string Task = "functions";

    private static readonly NextStep.Ask Idle = new(
        new SubjectQuestion(new SubjectTerms(Task, default, Length: 1)) { TakesAll = true, IsAwaited = true }
    );

    public string Name => Task;

    /// <summary>The round of a call, with the hash of its <see cref="CallBroadcast"/>. A function's fault fails only that call.</summary>
    public static NextStep StepFor(FunctionCall call, Hash256 content) =>
        new NextStep.Ask(
            new SubjectQuestion(new SubjectTerms(Task, content, call.Layout.Words))
            {
                TakesAll = true,
                HasPlaceForEachParty = call.Layout.IsReleased,
                IfFailed = Idle,
            }
        );

    public NextStep Next(SubjectState state) => Idle;

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var (call, previous, sites) = sum.Call ?? throw new UnusableSumException("the round's call is not known");
        var total = call.Layout.Read(MemoryMarshal.Cast<byte, long>(sum.Vector!.Bytes), sites);
        var record = new CallRecord
        {
            Position = call.Position,
            Function = call.Function,
            IsReleased = call.Layout.IsReleased,
            Numbers = call.Layout.Numbers,
            Call = call.Hash,
            CallBytes = call.Content.Length,
            Round = order.Round.Value,
            Previous = previous,
            EarlierBytes = CallRecord.In(state.Blob)?.EarlierBytes + state.Blob.Length ?? 0,
            Imprecise = total.Imprecise,
            Versions = sum.Call.Versions,
        };
        return new SubjectStep(record.ToState(total.Value, call), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    public TaskProgress ProgressOf(SubjectState state) => new(CallRecord.In(state.Blob)?.Position + 1 ?? 0, maxCalls, "call");
}

/// <summary>The call that a round has asked.</summary>
/// <param name="Call">The call.</param>
/// <param name="Previous">The answer at the position before it, or null.</param>
/// <param name="Sites">The names of the round's participants, in their order.</param>
internal sealed record AskedCall(FunctionCall Call, CallLink? Previous, IReadOnlyList<string> Sites)
{
    /// <inheritdoc cref="CallRecord.Versions"/>
    public IReadOnlyDictionary<string, SiteVersions> Versions { get; init; } = new Dictionary<string, SiteVersions>();
}
