namespace DemoFl.Mutation;

/// <summary>What is to catch a mutant.</summary>
internal enum Simulator
{
    /// <summary>Whole federations, with a server.</summary>
    Federations = 1,

    /// <summary>Institutions that agree without one.</summary>
    Institutions = 2,

    /// <summary>Holders that keep a ledger.</summary>
    Ledgers = 3,

    /// <summary>Services that run several jobs on the same sites.</summary>
    Services = 4,

    /// <summary>Jobs whose sums cover whole groups.</summary>
    Groups = 5,
}
