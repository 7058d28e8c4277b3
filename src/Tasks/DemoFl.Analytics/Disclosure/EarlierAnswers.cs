using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// One job's view of the rules of level strict about earlier answers. A question that fails one leaves a request, and is answered once its
/// owner has approved that. Not thread-safe.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="book">Its disclosure log.</param>
internal sealed class EarlierAnswers(OwnerTableSource source, OwnerBook book)
{
    private readonly WeightLog _weights = new(source, book);

    /// <summary>The last linear test, with the weights and the length of the log that it was made for.</summary>
    private (string Weights, int Entries, string? Objection)? _tested;

    /// <summary>The same for what the owner is told.</summary>
    private (int Entries, DisclosureFinding[] Findings)? _previewed;

    /// <summary>The schema that the job reads with.</summary>
    public string Schema { get; set; } = "";

    /// <summary>The question that new sites have tested on their rows alone, as their signatures show; or null.</summary>
    public string? TestedByNewcomers { get; set; }

    public CancellationToken Cancellation { get; set; }

    /// <summary>Checks a question, and the digest of its noisy counts if it has any. Records nothing.</summary>
    /// <returns>Whether it passes only by the owner's approval.</returns>
    /// <exception cref="NoAnswerException">It needs an approval, and has none.</exception>
    public bool Check(RoundOrder order, TableQuery query, ulong? noisy = null) => Check(order, query, noisy, WeightLog.Read(source));

    /// <summary>Checks and records a question before its exact sums leave.</summary>
    /// <inheritdoc cref="Check(RoundOrder, TableQuery, ulong?)" path="/exception"/>
    public void Record(RoundOrder order, TableQuery query)
    {
        // Another node on this dataset may record a question while this one is being tested.
        QuestionWeights[] earlier;
        do
        {
            earlier = WeightLog.Read(source);
            source.RecheckPlan?.Invoke();
            book.Enter(EntryOf(order, query), isApproved: Check(order, query, null, earlier));
        } while (WeightsOf(query) is { } weights && !book.TryEnterWeights(weights.ToJson(), earlier.Length));
    }

    /// <summary>Whether the round's parties must first be adopted, because training or code has had a few more or less.</summary>
    public bool FollowsOtherSites(RoundOrder order) =>
        source.AsksOwner
        && book.CheckedGroup != ExactGroup.Of(order)
        && new EarlierSets(source).ExposeWithJob(QueryLevels.PartiesOf(order));

    /// <summary>Whether the linear test lets these weights pass unasked.</summary>
    public bool Admits(TableQuery query) => ObjectionTo(query, WeightLog.Read(source)) is null;

    /// <summary>Returns if the owner has approved the question; otherwise leaves a request.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="query">The question.</param>
    /// <param name="reason">The rule that it fails. It names no row count, value or file.</param>
    /// <param name="scope">Further lines of the terms, for a rule that the question's ordinary approval does not waive.</param>
    /// <param name="comparesRows">See <see cref="RequestRatings.WithFailedRule"/>.</param>
    /// <inheritdoc cref="Check(RoundOrder, TableQuery, ulong?)" path="/exception"/>
    public void RequireApproval(RoundOrder order, TableQuery query, string reason, string scope = "", bool comparesRows = false)
    {
        string terms =
            $"question: {TextTable.Printable(query.Text)}\nmin-rows: {query.MinRows}\n"
            + $"schema: {Ask.IdOf(Schema)}\nsites: {ExactGroup.Of(order)}\n{scope}";
        var request = new Ask(AskKind.Question, terms, query.Text) { Version = query.Version };
        var findings = RequestRatings.WithFailedRule(query, Findings(query), comparesRows);
        request = request with
        {
            Details = [$"It is asked of {order.Participants.Length} sites, and was refused: {reason}.", .. FindingWords.Sections(findings)],
            Disclosures = DisclosureFinding.KeysOf(findings),
            Summary = RequestRatings.OfQuestion(query, findings),
        };
        if (source.Project is not null)
        {
            // Only a difference between groups of one version of the table can pass.
            var cohort = CohortSketch.Of(query.Table, query.Fields, query.Rows);
            bool mayPass = comparesRows && new RowHistory(source.Book, query.MinRows).CloseToPlanned(cohort) is [];
            request = request with
            {
                PassesAt = mayPass ? FindingWords.RiskUnasked(findings) : null,
                Concerns = FindingWords.Concerns(findings),
            };
        }

        source.Consent.RequireQuestion(request, reason);
    }

    /// <summary>Tests a question that the other sites have answered without this one, as if no other site's rows were in it.</summary>
    /// <inheritdoc cref="Check(RoundOrder, TableQuery, ulong?)" path="/exception"/>
    public void RequireSafeAlone(RoundOrder order, TableQuery query)
    {
        if (source.AsksOwner && !IsSafeAlone(query))
        {
            const string Reason = "the other sites have answered it before, and the difference could expose a few of this site's rows";
            RequireApproval(order, query, $"{Reason}; use other columns");
        }
    }

    /// <summary>The log's text for a site's own figures of a question.</summary>
    public static string BySite(string question) => $"{question}; by-site true";

    /// <summary>
    /// The linear test of a site's own figures, alone and with those that it has released before. The pooled test skips a row that one
    /// question isolates here, because other sites' rows hide it there.
    /// </summary>
    /// <remarks>
    /// A project's findings may have been dropped because of those other rows, so its figures are compared too, also with the other
    /// questions of their run. The owner of a plan has been told its findings on her own rows.
    /// </remarks>
    /// <returns>A clause for the owner, or null.</returns>
    public string? ObjectionToOwnFigures(RoundOrder order, TableQuery query)
    {
        bool isStrict = query.Level == Protection.Strict;
        if (!source.AsksOwner || !(isStrict || source.Project is not null) || query.Weights is null)
        {
            return null;
        }

        var questions = QuestionLog.Read(source.Book);
        var ofRun = questions.Where(question => question.Run == $"{order.Run}" && question.Text != query.Text);
        var logged = questions.Select(question => question.Text).Concat(ofRun.Select(question => BySite(question.Text))).ToHashSet();
        var released = Array.FindAll(WeightLog.Read(source), entry => logged.Contains(BySite(entry.Name)));
        if (isStrict && !Passes([]))
        {
            return "on your rows alone, they could single out a few persons";
        }

        return released is [] || Passes(released) ? null : "with those that you have released before, they could single out a few persons";

        bool Passes(QuestionWeights[] earlier)
        {
            var test = _weights.Test(earlier, [WeightsOf(query)!], query.Table, Cancellation).Test;
            return test is not null && !IsolatesPerson(test) && !test.CloseGroups(query.MinRows, includesPooled: true).Any();
        }
    }

    private bool IsSafeAlone(TableQuery query)
    {
        if (query.HasBins || Located(query.Provisional, query) is not { } weights)
        {
            return false;
        }

        var test = _weights.Test([], [weights], query.Table, Cancellation).Test;
        return test is not null && !test.HasSmallCell(query.MinRows) && !IsolatesPerson(test);
    }

    /// <summary>Whether the sums can isolate a person when no other site's rows hide them.</summary>
    private static bool IsolatesPerson(LinearTest test) =>
        test.HasLargePerson(includesPooled: true) || test.Alone().Any() || test.Combined().Any();

    public static ExactAnswers EntryOf(RoundOrder order, TableQuery query) =>
        new(ExactGroup.Of(order), query.MinRows, query.Sketches ?? query.Table.VersionOfRows(query.Fields, query.Rows, areNearlyAll: true));

    private static QuestionWeights? WeightsOf(TableQuery query) => Located(query.Weights, query);

    private static QuestionWeights? Located(QuestionWeights? weights, TableQuery query) =>
        weights is null ? null : weights with { Columns = query.Fields.ToDictionary(field => field, query.Table.NameOf) };

    private bool Check(RoundOrder order, TableQuery query, ulong? noisy, QuestionWeights[] earlier)
    {
        if (query.IsApproved)
        {
            // Only a stale log refuses it.
            book.Check(answers: null);
            return true;
        }

        string? reason = book.ObjectionTo(EntryOf(order, query), noisy);
        string? ofOtherJobs = FollowsOtherSites(order) ? ExactAnswers.OtherGroup : ObjectionAfterCode(query);
        reason ??= ofOtherJobs;
        string? ofSites = null;
        if (book.CheckedGroup == ExactGroup.Of(order))
        {
            ofSites = new SiteHistory(source, book, order).ObjectionTo(query, TestedByNewcomers == query.Text);
            reason = ofSites is not null && reason is not null ? $"{ofSites}. Also, {reason}" : ofSites ?? reason;
        }

        if ((reason ?? ObjectionTo(query, earlier)) is not { } failed)
        {
            return false;
        }

        RequireApproval(order, query, failed, comparesRows: ofSites is null && ofOtherJobs is null);
        return true;
    }

    /// <summary>Code could have summed any group of its cohort, so here the question's own groups are compared too.</summary>
    private string? ObjectionAfterCode(TableQuery query)
    {
        if (!source.AsksOwner || new RowHistory(source.Book, query.MinRows) is not { HasCode: true } history)
        {
            return null;
        }

        var sketches = query.Subsets.Prepend(query.Rows).Select(rows => query.Table.SketchOf(query.Fields, rows));
        return sketches.Any(history.IsCloseToCode)
            ? $"its rows, or those of a group, differ in fewer than {query.MinRows} persons from a cohort that code has had; "
                + "use the same rows as before"
            : null;
    }

    /// <summary>Null if the question passes the linear test.</summary>
    private string? ObjectionTo(TableQuery query, QuestionWeights[] earlier)
    {
        if (!source.AsksOwner || WeightsOf(query) is not { } weights)
        {
            return null;
        }

        string json = weights.ToJson();
        if (_tested is not { } tested || (tested.Weights, tested.Entries) != (json, earlier.Length))
        {
            bool isRepeated = Array.Exists(earlier, entry => entry.ToJson() == json);
            tested = (json, earlier.Length, isRepeated ? null : Test());
            _tested = tested;
        }

        return tested.Objection;

        string? Test()
        {
            if (_weights.Test(earlier, [weights], query.Table, Cancellation).Test is not { } test)
            {
                return "its columns have been in too many answers to check another; use other columns";
            }

            if (test.HasLargePerson())
            {
                return "one person has so many of its rows that its answers together could expose them; ask in a plan";
            }

            return test.CloseGroups(query.MinRows).Concat(test.Combined()).FirstOrDefault() switch
            {
                null => null,
                { Questions: [_] } when Array.Exists(weights.Sets, set => set.Groups is not null) =>
                    "the intercepts of its groups could expose a row at this site; use cluster() instead, or larger groups",
                _ => $"together with earlier answers, its sums would expose a few {test.Unit}; use the same rows and groups as before",
            };
        }
    }

    /// <summary>
    /// All that the question reveals, whichever rule it has failed: one approval waives every rule. It is nothing new once it is answered.
    /// </summary>
    private DisclosureFinding[] Findings(TableQuery query)
    {
        var earlier = WeightLog.Read(source);
        if (Located(query.Provisional, query) is not { } weights || Array.Exists(earlier, weights.IsOfSameQuestion))
        {
            return [];
        }

        if (_previewed?.Entries != earlier.Length)
        {
            _previewed = (earlier.Length, new LinearFindings(_weights, earlier, [weights], query.Table, Cancellation).Find(query.MinRows));
        }

        return _previewed.Value.Findings;
    }
}
