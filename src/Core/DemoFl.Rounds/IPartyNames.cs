using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>The parties that a run's host knows, whether or not they are connected. Thread-safe.</summary>
internal interface IPartyNames
{
    /// <summary>Null for an unknown id.</summary>
    string? NameOf(NodeId party);

    /// <summary>Null for an unknown name.</summary>
    NodeId? IdOf(string name);
}
