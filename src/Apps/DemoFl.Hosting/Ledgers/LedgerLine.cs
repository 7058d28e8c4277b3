using System.Text.Json.Serialization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Ledgers;

/// <summary>An event in the output of a ledger's party.</summary>
internal abstract record LedgerLine : EventLine
{
    protected override JsonSerializerContext Context => LedgerLineJson.Default;

    public sealed record AddedBlock(
        long Block,
        string Writer,
        IReadOnlyList<string> LeftOut,
        IReadOnlyList<string> Omitted,
        double? Error,
        double? EpsilonSpent,
        string Sha256
    ) : LedgerLine
    {
        internal override string Kind => "block";
    }

    public sealed record RefusedBlock(long Block, string Writer, string Reason) : LedgerLine;

    public sealed record CaughtLying(string Holder) : LedgerLine;

    public sealed record Overturned(int Blocks) : LedgerLine;

    public sealed record Finished(bool Succeeded, string Reason, long Blocks, string Checkpoint, string Sha256) : LedgerLine;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(LedgerLine.AddedBlock))]
[JsonSerializable(typeof(LedgerLine.RefusedBlock))]
[JsonSerializable(typeof(LedgerLine.CaughtLying))]
[JsonSerializable(typeof(LedgerLine.Overturned))]
[JsonSerializable(typeof(LedgerLine.Finished))]
internal sealed partial class LedgerLineJson : JsonSerializerContext;
