using DemoFl.Identity;
using DemoFl.Sites;

namespace DemoFl.Sdk;

/// <summary>A data owner: a name, and a trainer or a table.</summary>
public class Party
{
    /// <summary>
    /// A party whose function trains the round's weights in place. A second function may evaluate them on validation data. With
    /// <paramref name="shapes"/>, the party refuses a job whose tensors have other names or shapes.
    /// </summary>
    /// <remarks>A run makes one call at a time to a party, on a thread that may block.</remarks>
    public Party(
        string name,
        Func<ModelWeights, RoundPlan, RoundSummary> train,
        Func<ModelWeights, RoundPlan, RoundSummary>? evaluate = null,
        ModelWeights? shapes = null
    )
        : this(name, table: null)
    {
        ArgumentNullException.ThrowIfNull(train);
        Trainer = new FunctionTrainer(train, evaluate, shapes?.Layout);
    }

    private protected Party(string name, string? table)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!NodeName.IsValid(name))
        {
            throw new ArgumentException($"'{name}' is not a party's name. Use {NodeName.Rule}.", nameof(name));
        }

        Name = name;
        Data = table ?? DataSettings.OwnTrainer;
    }

    /// <summary>The node's name in rosters and reports.</summary>
    public string Name { get; }

    /// <summary>
    /// Lets a service with a time slice run other training between two rounds of a job. Set it if your function carries no state from round
    /// to round, such as an optimiser, or keeps it by <see cref="RoundPlan.Run"/>. A party with a table always takes turns.
    /// </summary>
    public bool TakesTurns
    {
        get => Trainer?.TakesTurns ?? true;
        init => Trainer!.TakesTurns = value;
    }

    /// <summary>The dataset, as a host takes it.</summary>
    internal string Data { get; }

    /// <summary>Null for a table.</summary>
    internal PartyTrainer? Trainer { get; private protected init; }

    /// <summary>A party that only evaluates models, and refuses to train. The arguments are as in the constructor.</summary>
    public static Party ForEvaluation(string name, Func<ModelWeights, RoundPlan, RoundSummary> evaluate, ModelWeights? shapes = null)
    {
        ArgumentNullException.ThrowIfNull(evaluate);
        return new Party(name, table: null) { Trainer = new FunctionTrainer(train: null, evaluate, shapes?.Layout) };
    }

    /// <summary>A party with a CSV, Excel, Parquet or SQL table, for studies, trees and the built-in models.</summary>
    public static Party FromTable(string name, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return DataSettings.IsTrainer(path)
            ? throw new ArgumentException("This is a trainer's address, and no table. Run its node with the command.", nameof(path))
            : new Party(name, path);
    }
}
