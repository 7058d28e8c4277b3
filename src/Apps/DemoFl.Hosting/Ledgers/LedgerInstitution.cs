using System.Net;
using DemoFl.Consent;
using DemoFl.Coordinator.Events;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Institution.Ledgers;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Protocol;
using DemoFl.Sites;
using DemoFl.Wire.Connections;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Ledgers;

/// <summary><c>demofl institution</c> for a ledger job: runs one party on its own machine.</summary>
internal sealed record LedgerInstitution
{
    public required JobValues Job { get; init; }

    public required LedgerTerms Terms { get; init; }

    public required StopCriterion? Stop { get; init; }

    public required PeerList Peers { get; init; }

    public required string Name { get; init; }

    public required IdentityKey Key { get; init; }

    /// <summary>The party's training and held-out examples.</summary>
    public required TrainTest Data { get; init; }

    /// <summary>Enforces the owner's policy and budgets, and writes the owner's record; null for a computing node.</summary>
    public required AnswerGate? Gate { get; init; }

    public required (IPAddress Address, int Port, int? HttpPort) Place { get; init; }

    public required ServerProxy Proxy { get; init; }

    public required string Folder { get; init; }

    public required TimeSpan Farewell { get; init; }

    /// <summary>Runs until the last block or until stopped.</summary>
    public async Task<int> RunAsync(TextWriter output, bool json, LogLevel level, CancellationToken stop)
    {
        // The privacy budget is checked block by block, because a resumed ledger has fewer blocks ahead.
        var peers = Peers.Members.Where(peer => peer.Name != Name);
        var others = peers.Select(peer => (peer.Name, Hash256.Of(peer.PublicKey.Span)));
        Gate?.AdmitLedger(JobFileFacts.Of(Job) with { Cost = null }, others);
        var lines = new LedgerLines(output, json, Data.Test);
        var holders = Terms.Holders;
        var settings = new LedgerMemberSettings
        {
            Peers = Peers,
            Key = Key,
            Terms = Terms,
            Stop = Stop,
            Holder = new Holder(holders.Index().First(h => h.Item.Name == Name).Index, Key, Data.Train),
            Blocks = Job.Rounds,
            Folder = Folder,
            Address = Place.Address,
            Port = Place.Port,
            HttpPort = Place.HttpPort,
            Proxy = Proxy,
            Heartbeat = Job.Heartbeat,
            Farewell = Farewell,
            Stays = json ? null : output.WriteLine,
            Gate = Gate ?? AnswerGate.WithoutOwner,
            LostVotes = block =>
                lines.Warn(
                    LedgerCodes.VotesLost.Of(
                        Folder,
                        $"{Folder} is an older copy: block {block} has a vote of this institution that the folder lacks. It catches up, "
                            + "but may vote twice on the open block. Compare the last hash with a peer's, by ledger verify --expect."
                    )
                ),
            Reaches = json ? null : reached => output.WriteLine($"{reached.Count} of {holders.Length - 1} others are reachable"),
        };

        // Warnings at the start are no events, because the first event gives the listener's address.
        if (Gate is not null)
        {
            DiagnosticSink.Report(LedgerWarnings.OfExactGradients(Job));
        }

        DiagnosticSink.Report(LedgerWarnings.OfNoise(Job, Terms, Data.Train.Count).Select(found => found.ForOwner()));
        using var recorder = new LedgerRecorder(Folder, Terms, LedgerModel.For(Terms, LedgerJob.TaskOf(Job), Data.Train), Key, lines);
        var unfinished = new UnfinishedLedger(Job.Rounds);
        await using var member = await LedgerMember.StartAsync(settings, recorder, ConsoleLog.At(level));
        unfinished.Write(Folder);
        var listening = new RunLine.Listening($"{member.Address}", member.Pages?.ToString());
        string sentence = Job.Task.DeclarationOf(Job).Sentence(Layout.Plain);
        output.WriteLine(json ? listening.ToJson() : $"Listening on {member.Address}. {sentence}");
        var interrupted = Task.Delay(Timeout.Infinite, stop);
        if (await Task.WhenAny(member.Completion, interrupted) == interrupted)
        {
            return ExitCode.Interrupted;
        }

        await unfinished.RecordFailureAsync(Folder, member.Completion);
        string model = recorder.Export(member.State);
        UnfinishedLedger.Remove(Folder);
        string? stopped = Stop?.ReasonAt(member.State);
        if (stopped is null)
        {
            var ledger = new LedgerFolder(Path.Combine(Folder, LedgerMember.FolderName));
            lines.Warn(LedgerWarnings.OfResult(Job, ledger, member.State, Data.Train, arePooled: false).Select(found => found.ForOwner()));
            lines.Warn(LedgerWarnings.OfOverfitting(member.State, Data).Select(found => found.ForOwner()));
            DiagnosticSink.Report(LedgerWarnings.OfNoisyResult(Job, ledger, member.State, Data.Train, arePooled: false));
        }

        var finished = new LedgerLine.Finished(true, stopped ?? "all rounds are done", member.State.Height, model, $"{member.State.Last}");
        string summary = stopped is not null
            ? $"Stopped at block {member.State.Height}: {stopped}. Model: {model}"
            : $"All {member.State.Height} blocks are committed. Model: {model}";
        output.WriteLine(json ? finished.ToJson() : summary);
        return ExitCode.Success;
    }
}
