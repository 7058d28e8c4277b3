using DemoFl.Consent;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Node.Connections;

/// <summary>Builds the request in which a node declares its identity, role and capabilities.</summary>
internal static class JoinRequests
{
    public static JoinRequest Of(NodeOptions options, bool looks)
    {
        var request = new JoinRequest
        {
            ProtocolVersion = JoinStatement.CurrentVersion,
            Credentials = Records.ToWire(new Credentials(options.Name, options.Key.PublicKey, options.Certificate)),
            Incarnation = Field.Of(options.Incarnation),
            Token = options.Token,
            CanLead = options.Leads,
            WithoutData = !options.HasData,
            Looks = looks,
            AcceptedLeaders = { LeadersOf(options) },
            FetchesPartiesFrom = options.FetchesPartiesFrom,
        };
        JoinCapabilities.Put(request, CapabilitiesOf(options));
        return request;
    }

    /// <summary>Whether two requests would agree on whether the node leads, and on the leaders that it accepts.</summary>
    public static bool HaveSameLeaders(NodeOptions first, NodeOptions second) =>
        first.Leads == second.Leads && LeadersOf(first).SequenceEqual(LeadersOf(second));

    private static Capabilities CapabilitiesOf(NodeOptions options)
    {
        var owner = options.Jobs?.Owner;
        var trainer = options.Jobs?.Trainer ?? options.Trainer;
        bool hasCustomTrainer = options.HasData && trainer is not (TableTrainer or EmbeddedTrainer);
        bool wantsSettings = owner is { ApprovesJobs: true } or { KeepsModels: true } or { TakesCode: true };

        var abilities = Capabilities
            .None.With(Capabilities.SgdOnly, hasCustomTrainer)
            .With(Capabilities.Datasets, options.Jobs is not null)
            .With(Capabilities.TakesCode, owner is { TakesCode: true });
        bool keepsModel = owner is { KeepsModels: true };
        return abilities.With(Capabilities.WantsSettings, wantsSettings).With(Capabilities.KeepsModel, keepsModel);
    }

    private static IEnumerable<string> LeadersOf(NodeOptions options) =>
        AcceptedLeaders.ToWire(LeaderNames.ForServer(options.Owner?.Policy, options.Trust), options.Name);
}
