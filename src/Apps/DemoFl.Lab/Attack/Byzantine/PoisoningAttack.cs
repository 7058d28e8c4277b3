namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>The poisoned update that a Byzantine party sends.</summary>
internal enum PoisoningAttack
{
    /// <summary>No attack: the honest update.</summary>
    None,

    /// <summary>Gaussian noise with ten times the update's L2 norm.</summary>
    Noise,

    /// <summary>The update multiplied by -10.</summary>
    FlippedSigns,

    /// <summary>One fixed direction, shared by all attackers in every round, with ten times the update's L2 norm.</summary>
    OneVector,

    /// <summary>The party's stale update from the first round.</summary>
    Late,

    /// <summary>A copy of another party's update.</summary>
    Repeated,
}

/// <summary>Display names of the attacks.</summary>
internal static class PoisoningAttacks
{
    public static readonly (PoisoningAttack Kind, string Name)[] All =
    [
        (PoisoningAttack.None, "none"),
        (PoisoningAttack.Noise, "noise"),
        (PoisoningAttack.FlippedSigns, "flipped signs"),
        (PoisoningAttack.OneVector, "one vector"),
        (PoisoningAttack.Late, "late"),
        (PoisoningAttack.Repeated, "repeated"),
    ];
}
