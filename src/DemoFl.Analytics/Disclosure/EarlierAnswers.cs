using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// One job's view of the rules of level strict about earlier answers. A question that fails one leaves a request, and is answered once its
/// owner has approved that. Not thread-safe.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="book">Its disclosure log.</param>
internal sealed class EarlierAnswers(OwnerTableSource source, OwnerBook book)
{
    private const string Isolates = "together with earlier answers, its sums would expose a few rows";

    private readonly WeightLog _weights = new(source, book);

    /// <summary>The last linear test, with the weights and the length of the log that it was made for.</summary>
    private (string Weights, int Entries, Func<string[]>? Findings)? _tested;

    /// <summary>The schema that the job reads with.</summary>
    public string Schema { get; set; } = "";

    public CancellationToken Cancellation { get; set; }

    /// <summary>Checks a question, and the digest of its noisy counts if it has any. Records nothing.</summary>
    /// <returns>Whether it passes only by the owner's approval.</returns>
    /// <exception cref="NoAnswerException">It needs an approval, and has none.</exception>
    public bool Check(RoundOrder order, TableQuery query, ulong? noisy = null) => Check(order, query, noisy, _weights.Read());

    /// <summary>Checks and records a question before its exact sums leave.</summary>
    /// <inheritdoc cref="Check(RoundOrder, TableQuery, ulong?)" path="/exception"/>
    public void Record(RoundOrder order, TableQuery query)
    {
        // Another node on this dataset may record a question while this one is being tested.
        QuestionWeights[] earlier;
        do
        {
            earlier = _weights.Read();
            book.Enter(EntryOf(order, query), isApproved: Check(order, query, null, earlier));
        } while (WeightsOf(query) is { } weights && !book.TryEnterWeights(weights.ToJson(), earlier.Length));
    }

    /// <summary>Whether the linear test lets these weights pass unasked.</summary>
    public bool Admits(TableQuery query) => FindingsOf(query, _weights.Read()) is null;

    /// <summary>Returns if the owner has approved the question; otherwise leaves a request.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="query">The question.</param>
    /// <param name="reason">The rule that it fails. It names no row count, value or file.</param>
    /// <inheritdoc cref="Check(RoundOrder, TableQuery, ulong?)" path="/exception"/>
    public void RequireApproval(RoundOrder order, TableQuery query, string reason)
    {
        string terms =
            $"question: {TextTable.Printable(query.Text)}\nmin-rows: {query.MinRows}\n"
            + $"schema: {CohortApprovals.IdOf(Schema)}\nsites: {ExactGroup.Of(order)}\n";
        var request = new OwnerRequest("question", terms, query.Text)
        {
            Author = source.Author,
            Version = $"{query.Fields.Aggregate(0UL, (digest, field) => Mixing.Of(digest ^ query.Table.DigestOf(field))):x16}",
        };
        if (source.Requests.Find(request)?.Version != request.Version)
        {
            string[] findings = FindingsOf(query, _weights.Read())?.Invoke() ?? [];
            request = request with
            {
                Details = [$"It is asked of {order.Participants.Length} sites, and was refused: {reason}.", .. findings],
            };
        }

        switch (source.Requests.Submit(request))
        {
            case RequestState.Pending:
                throw new NoAnswerException(
                    $"{reason}. Or ask again once its owner has approved the question, with `demofl approve {request.Id}`"
                );
            case RequestState.Denied:
                throw new NoAnswerException($"{reason}. Its owner has denied the question");
        }
    }

    private static ExactAnswers EntryOf(RoundOrder order, TableQuery query) =>
        new(ExactGroup.Of(order), query.MinRows, query.Sketches ?? query.Table.VersionOfRows(query.Fields, query.Rows, areNearlyAll: true));

    private static QuestionWeights? WeightsOf(TableQuery query) =>
        query.Weights is { } weights ? weights with { Columns = query.Fields.ToDictionary(field => field, query.Table.NameOf) } : null;

    private bool Check(RoundOrder order, TableQuery query, ulong? noisy, QuestionWeights[] earlier)
    {
        string? reason = book.ObjectionTo(EntryOf(order, query), noisy);
        if (query.IsApproved)
        {
            return true;
        }

        if (
            (reason ?? (FindingsOf(query, earlier) is null ? null : $"{Isolates}; use the same rows and groups as before"))
            is not { } failed
        )
        {
            return false;
        }

        RequireApproval(order, query, failed);
        return true;
    }

    /// <summary>Null if the question passes the linear test; otherwise what to tell the owner.</summary>
    private Func<string[]>? FindingsOf(TableQuery query, QuestionWeights[] earlier)
    {
        if (!source.AsksOwner || WeightsOf(query) is not { } weights)
        {
            return null;
        }

        string json = weights.ToJson();
        if (_tested is not { } tested || (tested.Weights, tested.Entries) != (json, earlier.Length))
        {
            _tested = tested = (json, earlier.Length, Array.Exists(earlier, entry => entry.ToJson() == json) ? null : Test());
        }

        return tested.Findings;

        Func<string[]>? Test()
        {
            var (test, all) = _weights.Test(earlier, [weights], query.Table, Cancellation);
            bool passes = test is not null && !test.CloseGroups(query.MinRows).Any() && !test.Combined().Any();
            return passes ? null : () => DisclosurePreview.Of(test, all, all.Length - 1, query.MinRows);
        }
    }
}
