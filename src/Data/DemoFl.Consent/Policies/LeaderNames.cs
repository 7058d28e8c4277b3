using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>Resolves the names in a policy's <c>leaders</c> by the node's own roster, and never by the server's word.</summary>
internal static class LeaderNames
{
    /// <summary>The policy with the current ids of the listed members. A name that the roster lacks matches no leader.</summary>
    public static OwnerPolicy Resolve(OwnerPolicy policy, ITrustPolicy? trust)
    {
        if (policy.Leaders is null || trust is not RosterTrust { Roster: var roster })
        {
            return policy;
        }

        return policy with
        {
            Leaders = [.. policy.Leaders.Select(IdOf)],
        };

        string IdOf(string entry) => roster.Find(entry) is { } member ? Hash256.Of(member.PublicKey.Span).ToString() : entry;
    }

    /// <summary>The list for the server, without names that a certified node outside the roster could have.</summary>
    public static IEnumerable<string>? ForServer(OwnerPolicy? policy, ITrustPolicy trust)
    {
        var leaders = policy?.Leaders;
        if (trust is not RosterTrust { Authority: not null, Roster: var roster })
        {
            return leaders;
        }

        return leaders?.Where(entry => !NodeName.IsValid(entry) || roster.Find(entry) is not null);
    }

    /// <summary>The refusal of every job, if the policy has names and no roster binds them to keys.</summary>
    public static IEnumerable<PolicyRefusal> Unbound(OwnerPolicy policy, ITrustPolicy? trust)
    {
        if (trust is not RosterTrust && policy.Leaders?.FirstOrDefault(NodeName.IsValid) is { } name)
        {
            yield return new PolicyRefusal("leaders", $"'{name}' is a name, and this node has no roster; give --roster, or list node ids");
        }
    }
}
