namespace DemoFl.Coordinator;

/// <summary>The job keys that a server reads from a job's texts. It cannot reference the typed keys, which take these names.</summary>
internal static class JobKeyNames
{
    public const string Task = "task";
    public const string Model = "model";
    public const string Rounds = "rounds";
    public const string Parties = "parties";
    public const string SettleAfter = "settle-after";
    public const string KMin = "k-min";
    public const string BestBy = "best-by";
    public const string Tenure = "tenure";
    public const string Readers = "readers";
    public const string Ring = "ring";
    public const string ServerOptimizer = "server-optimizer";
}
