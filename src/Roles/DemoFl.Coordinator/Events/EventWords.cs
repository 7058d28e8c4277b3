using System.Globalization;
using DemoFl.Reporting;

namespace DemoFl.Coordinator.Events;

/// <summary>Human-readable text for a run's events, live or stored. Shared by the terminal, logs and web pages.</summary>
internal static class EventWords
{
    /// <summary>Formats an event; empty if it is only machine-readable.</summary>
    /// <param name="happened">The event.</param>
    /// <param name="name">Maps a node id to its name; null to print ids.</param>
    public static string Of(CoordinatorEvent happened, Func<string, string>? name = null) =>
        RunLine.Of(happened) is { } line ? Of(line, name) : "";

    /// <summary>Whether a queued job's log tells this wait again in a <see cref="RunLine.Waiting"/>, with names in place of ids.</summary>
    internal static bool IsRetoldByQueue(RunLine line) => line is RunLine.WaitingForParties or RunLine.WaitingForRecovery;

    /// <summary>Formats an event's record.</summary>
    internal static string Of(RunLine line, Func<string, string>? name = null)
    {
        if (RunLine.DiagnosticOf(line) is { } diagnostic)
        {
            return TextTable.Printable(diagnostic.ToString());
        }

        return line switch
        {
            RunLine.WaitingForNodes { Absent: { } absent } m when m.Present >= m.Needed =>
                $"waiting for {Reports.Participation.Listed(absent)}: the job needs every member, unless sites names others or is any",
            RunLine.WaitingForNodes m => string.Create(CultureInfo.InvariantCulture, $"{m.Present:N0} of {m.Needed:N0} nodes are here"),
            RunLine.WaitingForCandidates { Reason: { } reason } => reason,
            RunLine.WaitingForCandidates m => $"{m.Processes} processes can lead, {m.Needed} are needed; one process holds one slot",
            RunLine.WaitingForParties { Seconds: { } seconds } m =>
                $"the next round waits up to {Seconds(seconds)} for {Names(m.Missing)} to return",
            RunLine.WaitingForParties m => $"the next round waits for {Names(m.Missing)}: it needs every party of a fixed set",
            RunLine.WaitingForRecovery { Seconds: null } m => $"no round opens until {Names(m.Nodes)} can answer again",
            RunLine.WaitingForRecovery { Seconds: { } seconds } m =>
                $"the next round waits at least {Seconds(seconds)} for {Names(m.Nodes)} to recover"
                    + (m.AttemptsLeft is { } left ? $"; attempts left: {left}" : ""),
            RunLine.TurnedAway m => $"{m.Name} ({m.Node}) takes no part: {m.Reason}",
            RunLine.LeadersSeated m => $"term {m.Term}: leaders {Names(m.Leaders)} elected in {Seconds(m.Seconds)}",
            RunLine.KeysReady m => $"term {m.Term}: {m.Nodes} nodes agreed keys with them in {Seconds(m.Seconds)}"
                + (m.Absent > 0 ? $", {m.Absent} have not" : ""),
            RunLine.Refused { Final: true } m => $"round {m.Round}: {Name(m.Node)} refuses to answer",
            RunLine.Refused { Repeat: false } m => $"round {m.Round}: {Name(m.Node)} sits out: {m.Reason}",
            RunLine.Dropped { Declined: false } m => $"round {m.Round}: {m.Name} is dropped: {m.Reason}",
            RunLine.Aborted m => $"round {m.Round} aborted: {m.Reason}",
            RunLine.Calibrated { Counted: true } m =>
                $"round {m.Round}: {m.Parties} parties were counted, because some have nothing to contribute; the round is repeated",
            RunLine.Calibrated m => $"round {m.Round}: {m.Parties} parties calibrated the fixed-point scales in {Seconds(m.Seconds)}",
            RunLine.Evaluated m => m.Row.Describe(),
            RunLine.GroupsLost m =>
                $"{Names(m.Parties)} are dropped: a member of their group did not answer, and a group's sum needs every member. "
                    + $"{m.Left} groups continue",
            RunLine.LeaderLost m => $"leader {Name(m.Node)} of slot {m.Slot} is lost: {m.Reason}",
            RunLine.Reorganising m => $"round {m.Round} waits while slot {m.Slot} is refilled",
            RunLine.Replaced m => $"round {m.Round}: {Name(m.Node)} takes slot {m.Slot}, "
                + $"agreed to by every other leader after {Seconds(m.Seconds)}",
            RunLine.Resumed m =>
                $"round {m.Round} resumes {Seconds(m.Seconds)} after the loss: {Resealed(m.Resealed)}, nobody trained again",
            RunLine.RoundTakenUp m => $"round {m.Round} was closing when the server stopped; it waits for the "
                + (m.Leaders == 1 ? "sum of its leader" : $"sums of its {m.Leaders} leaders"),
            RunLine.TenureOver m => $"{Name(m.Node)} has led for its tenure; slot {m.Slot} is handed on",
            RunLine.Held m => $"an operator paused the run after {m.Committed} committed rounds",
            RunLine.Listening m => $"server on {m.Address}{(m.Pages is { } pages ? $", console on {pages}" : "")}",
            RunLine.Preparing m => string.Create(CultureInfo.InvariantCulture, $"preparing {m.Nodes:N0} nodes"),
            RunLine.StandingStill m => $"still waiting after {m.Seconds} s without a change: {m.WaitingFor}",
            RunLine.LeaderKilled m => $"the process of {m.Node}, a leader, is killed in the middle of the round",
            RunLine.NodeDied m => $"the process of {m.Node} died; the run continues",
            RunLine.PartyFailed m => m.Detail,
            RunLine.Waiting m => $"waiting: {m.Reason}",
            RunLine.JobResumed => "the job had ended, and is resumed from its last commit",
            RunLine.Suspended { For: 0 } => "suspended, so that a private job can run",
            RunLine.Suspended m => $"suspended, so that job {m.For} can run",
            _ => "",
        };

        string Names(IEnumerable<string> nodes) => string.Join(", ", nodes.Select(Name));

        string Name(string node) => line.NodeNames?.GetValueOrDefault(node) is { } known ? $"{known} ({node})" : name?.Invoke(node) ?? node;
    }

    /// <summary>
    /// Describes how many parties resealed for the replacement leader. With no complete upload, the round waits for none.
    /// </summary>
    public static string Resealed(int parties) =>
        parties == 0 ? "no vector was complete yet" : $"{parties} {(parties == 1 ? "party" : "parties")} resealed";

    private static string Seconds(double seconds) => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.00} s");
}
