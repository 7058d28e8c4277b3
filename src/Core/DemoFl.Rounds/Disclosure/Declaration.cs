using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>
/// States what one kind of round reveals, and to whom. The node's gate compares it with the owner's policy. The manual's table, the consent
/// text and the console are generated from it.
/// </summary>
/// <param name="Subject">The name in the round request. Kinds of round that have none there use a name of their own.</param>
/// <param name="Task">The task's name, which owners list in <c>--allow</c>.</param>
/// <param name="Protection">The protection of the aggregate.</param>
internal sealed record Declaration(string Subject, string Task, Protection Protection)
{
    /// <summary>The gaps that the checks of level strict leave in every task.</summary>
    private const string StrictLimits =
        "Several questions together can isolate a person who is alone in a category at your site. "
        + "An analyst's first schema shows whether your values fit it.";

    /// <summary>The heading in the manual's table.</summary>
    public required string Title { get; init; }

    /// <summary>Completes "The server learns ...".</summary>
    public required string Server { get; init; }

    /// <summary>Completes "The result reveals ...".</summary>
    public required string Result { get; init; }

    /// <summary>Completes "Other parties learn ..."; null if they can learn as much as the server.</summary>
    public string? Parties { get; init; }

    /// <summary>Completes "One leader learns ..."; null for no more than a party.</summary>
    public string? Leader { get; init; }

    /// <summary>Sentences that an owner must read before consenting, or null.</summary>
    public string? Caveat { get; init; }

    /// <summary>
    /// Whether the task enters each answer in the disclosure log, which the gate checks. With an epsilon the gate makes the entry itself.
    /// </summary>
    public bool IsLogged
    {
        get => field || ProtectionNeedsLog;
        init;
    }

    /// <summary>Whether the protection that owners have accepted rests on the disclosure log.</summary>
    public bool ProtectionNeedsLog => Protection is Protection.Audited or Protection.Strict or Protection.Approved;

    /// <summary>Whether leaders compute on their shares of the sum, and must never release them.</summary>
    public bool SumsStaySecret { get; init; }

    /// <summary>Whether the server sees bins without a minimum count.</summary>
    public bool ShowsSingleRows { get; init; }

    /// <summary>Whether the round measures columns, which the policy key <c>standardize</c> can forbid.</summary>
    public bool Standardizes { get; init; }

    /// <summary>Whether the task cannot keep to the share of rows that an owner's policy offers.</summary>
    public bool ReadsEveryRow { get; init; }

    /// <summary>The layout's name and the collusion that breaks it, for a task without secure aggregation; otherwise null.</summary>
    public (string Name, string Collusion)? OwnLayout { get; init; }

    /// <summary>The level that results are labelled with; null outside the levels.</summary>
    public ProtectionLevel? Level =>
        Protection switch
        {
            Protection.Audited => ProtectionLevel.Audited,
            Protection.Strict => ProtectionLevel.Strict,
            Protection.Dp => ProtectionLevel.Dp,
            _ => null,
        };

    /// <summary>Whether nodes answer without <c>--allow</c>.</summary>
    public bool IsAllowedByDefault => Task is Declarations.Training or EvaluationDeclarations.Evaluate;

    /// <summary>Whether the owner's trainer always answers, so that the policy sees an external model and no columns.</summary>
    public bool UsesOwnTrainer { get; init; }

    /// <summary>Whether every round must have the announced subject, because the owner has consented to that level alone.</summary>
    public bool HasFixedLevel { get; init; }

    /// <summary>The main risk, for the owner's request; null for the usual one of its <see cref="Protection"/>.</summary>
    public RequestFinding? Finding { get; init; }

    /// <summary>Whether each owner approves the job, unless they allow its task at level audited.</summary>
    public bool NeedsApproval { get; init; }

    /// <summary>Whether the round's job trains a vector of weights, so that the policy's limits on models and epochs apply.</summary>
    public bool TrainsWeights => Task == Declarations.Training;

    /// <summary>Whether a party can answer from a random sample of its rows, which costs less of its privacy budget.</summary>
    public bool SamplesRows { get; init; }

    /// <summary>Whether other kinds of round are announced in the same way, so that only the job's brief tells them apart.</summary>
    public bool HasVariants { get; init; }

    /// <summary>Whether each sum is of one group of parties, and needs all of them.</summary>
    public bool HasFixedGroups { get; init; }

    /// <summary>Whether an answer should have been entered in the disclosure log, and was not.</summary>
    public bool LacksEntry(PartyAnswer answer)
    {
        bool needsEntry = IsLogged && answer is not BlankAnswer && answer.Exemption == LogExemption.None;
        return needsEntry && answer.Book is not { HasEntered: true };
    }

    /// <summary>The server's view in an aggregation mode, as a noun phrase.</summary>
    public string ServerView(Layout layout) => Delivery.Of(layout).HasLeaders ? Server : $"every party's own contribution to {Server}";

    /// <summary>The server's view in an aggregation mode, as a sentence.</summary>
    public string Sentence(Layout layout) =>
        OwnLayout is null ? $"The server learns {ServerView(layout)}." : $"Other parties learn {Parties}.";

    /// <summary>All that an owner consents to, in a few sentences.</summary>
    public string Consent(Layout layout)
    {
        string consent = $"{Sentence(layout)} The result reveals {Result}. {Caveat}".TrimEnd();
        return Protection == Protection.Strict ? $"{consent} {StrictLimits}" : consent;
    }
}
