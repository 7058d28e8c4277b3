using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>Training without a server, on a blockchain of gradients. A job selects it by <c>layout: ledger</c>.</summary>
internal sealed class LedgerTask : TrainingTask
{
    public override IReadOnlyList<KeyGroup> Groups => [LedgerLayout.Group];

    public override IEnumerable<(string Name, Layout Value)> Layouts => [(LedgerLayout.Name, Layout.Plain)];

    public override bool HasServer => false;

    public override bool Runs(JobValues values) => values.IsLedger;

    public override string? NeedOfProtocol(JobValues values) => "layout is ledger, whose result depends on the parties' consensus";

    public override Declaration DeclarationOf(JobValues values) =>
        CostOf(values) is null ? PeerDeclarations.Ledger : PeerDeclarations.NoisyLedger;

    public override PrivacySpending? CostOf(JobValues values) => new LedgerKeys(values).Cost;

    public override string? LevelObjection(JobValues values) =>
        values.NamedLevel() is null ? null : "level is set, but does not apply to layout ledger. Leave it out; epsilon adds noise.";

    public override IEnumerable<Diagnostic> Diagnostics(JobValues values) =>
        new LedgerKeys(values).Warnings().Concat(base.Diagnostics(values));

    public override Job Create(JobValues values) =>
        throw new SettingsException("layout is ledger, which has no server. `demofl run` runs all its parties on this machine.");

    public override IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints) => LedgerPlan.Of(values, folder);
}
