namespace DemoFl.Rounds;

/// <summary>The declarations of the ledger and the market, which have their own hosts and no secure aggregation.</summary>
internal static class PeerDeclarations
{
    public static readonly Declaration Ledger = new("ledger", "ledger", Protection.ByName)
    {
        Title = "Ledger",
        Server = "there is no server",
        Parties = "every party's exact gradient in every block, and with a schema its columns' coarse means and standard deviations",
        Result = "all of that, to anyone who reads the ledger",
        OwnLayout = ("ledger", "none is needed"),
    };

    public static readonly Declaration NoisyLedger = Ledger with
    {
        Subject = "ledger-dp",
        Protection = Protection.Dp,
        Title = "Ledger with noise",
        Parties = "every party's noisy gradient in every block",
        Caveat = "An epsilon-round adds up over the blocks. Epsilon does not cover a party's number of rows with a target.",
        OwnLayout = ("ledger", "none: each party adds its own noise"),
    };

    public static readonly Declaration Market = new("market", "market", Protection.ByName)
    {
        Title = "Market",
        Server = "ciphertexts, column summaries, validation errors and who trades",
        Parties = "column names, categories and bounds, approximate row counts, coarse centres and scales, and the published errors",
        Result = "the model and the trainers' column means, to the buyer",
        OwnLayout = ("market", "any two of the server, the buyer and an owner: a trainer's sums or validators' rows"),
    };

    public static readonly Declaration[] All = [Ledger, NoisyLedger, Market];
}
