using System.Collections.Frozen;

namespace DemoFl.Relay.Access;

/// <summary>
/// Who may call what on the gRPC port, and when. A method without a row is nobody's. Operators give it jobs; for
/// anything else a server is run by its command line, its files, its signals and its pages.
/// </summary>
internal static class AccessTable
{
    /// <summary>The first call between two institutions, or two servers of a cluster.</summary>
    public const string Greeting = "/demofl.v1.Institution/Speak";

    /// <summary>By the method's path.</summary>
    public static readonly FrozenDictionary<string, AccessRule> Rules = new Dictionary<string, AccessRule>
    {
        // Admits nodes, and is where they prove who they are.
        ["/demofl.v1.Coordinator/Attend"] = new(Idle: Role.Nobody, Running: Role.Anyone),
        ["/demofl.v1.Coordinator/StandBy"] = new(Idle: Role.Anyone, Running: Role.Anyone),
        ["/demofl.v1.Coordinator/Heartbeat"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Coordinator/FetchModel"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Coordinator/FetchParties"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Coordinator/SubmitVector"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Coordinator/VectorState"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Coordinator/GetStatus"] = new(Idle: Role.Observer, Running: Role.Observer),
        ["/demofl.v1.Relay/Link"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Relay/Send"] = new(Idle: Role.Nobody, Running: Role.Node),
        ["/demofl.v1.Rosters/Publish"] = new(Idle: Role.Anyone, Running: Role.Anyone),
        ["/demofl.v1.AccessTokens/Create"] = new(Idle: Role.Operator, Running: Role.Operator),
        ["/demofl.v1.AccessTokens/List"] = new(Idle: Role.Operator, Running: Role.Operator),
        ["/demofl.v1.AccessTokens/Revoke"] = new(Idle: Role.Operator, Running: Role.Operator),
        [Greeting] = new(Idle: Role.Institution, Running: Role.Institution),
        ["/demofl.v1.Institution/Carry"] = new(Idle: Role.Institution, Running: Role.Institution),
        ["/demofl.v1.Institution/Fetch"] = new(Idle: Role.Institution, Running: Role.Institution),
        ["/demofl.v1.Institution/Consider"] = new(Idle: Role.Institution, Running: Role.Institution),
        ["/demofl.v1.Institution/Recall"] = new(Idle: Role.Institution, Running: Role.Institution),
        ["/demofl.v1.Jobs/Upload"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/Retry"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/Resume"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/Delete"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/Drive"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/List"] = new(Idle: Role.Viewer, Running: Role.Viewer),
        ["/demofl.v1.Jobs/Projects"] = new(Idle: Role.Viewer, Running: Role.Viewer),
        ["/demofl.v1.Jobs/Show"] = new(Idle: Role.Viewer, Running: Role.Viewer),
        ["/demofl.v1.Jobs/Stop"] = new(Idle: Role.Analyst, Running: Role.Analyst),
        ["/demofl.v1.Jobs/Follow"] = new(Idle: Role.Viewer, Running: Role.Viewer),

        // The service gives a viewer the result tables only.
        ["/demofl.v1.Jobs/Download"] = new(Idle: Role.Viewer, Running: Role.Viewer),
        ["/grpc.health.v1.Health/Check"] = new(Idle: Role.Anyone, Running: Role.Anyone),
        ["/grpc.health.v1.Health/Watch"] = new(Idle: Role.Anyone, Running: Role.Anyone),

        // Of processes that owners and operators have by themselves, which nodes and servers call; never a server's.
        ["/demofl.v1.Trainer/Describe"] = new(Idle: Role.Nobody, Running: Role.Nobody),
        ["/demofl.v1.Trainer/Train"] = new(Idle: Role.Nobody, Running: Role.Nobody),
        ["/demofl.v1.Trainer/TrainShared"] = new(Idle: Role.Nobody, Running: Role.Nobody),
        ["/demofl.v1.Strategy/Step"] = new(Idle: Role.Nobody, Running: Role.Nobody),
    }.ToFrozenDictionary(StringComparer.Ordinal);
}
