using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Compares a round's parties with those of a dataset's earlier exact answers. The same sums over two sets of sites differ by the totals of
/// the sites that are in only one. Questions are compared by their columns, because another wording can ask for the same sums.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="book">Its disclosure log.</param>
/// <param name="order">The round request.</param>
internal sealed class SiteHistory(OwnerTableSource source, OwnerBook book, RoundOrder order)
{
    private const string Unrecorded = SiteRequests.Unrecorded;

    private readonly SiteRequests _requests = new(source);
    private readonly string[] _parties = QueryLevels.PartiesOf(order);
    private readonly string _group = ExactGroup.Of(order);

    private LoggedQuestion[] Questions => _requests.Questions;

    /// <summary>The earlier answers, oldest first; none if the set of sites has never changed.</summary>
    private Answer[] Answers => field ??= ReadAnswers();

    /// <summary>The ids of the parties that were missing from an answer which the question repeats, wholly or in part.</summary>
    public string[] NewcomersTo(TableQuery query) =>
        [.. RepeatedBy(query).SelectMany(answer => _parties.Except(answer.Parties)).Distinct()];

    /// <summary>The rule that a question to the adopted set fails, or null.</summary>
    /// <param name="query">The question.</param>
    /// <param name="isTested">Whether the newcomers have signed that their rows alone pass it.</param>
    public string? ObjectionTo(TableQuery query, bool isTested)
    {
        string[] left = [.. RepeatedBy(query).SelectMany(answer => answer.Parties).Except(_parties)];
        if (left is not [])
        {
            string sites = _requests.Told(left);
            return $"with an earlier answer it reveals the totals of {sites}, which can no longer be asked; use other columns";
        }

        return !isTested && NewcomersTo(query) is [_, ..] joined
            ? $"with an earlier answer it reveals the totals of {_requests.Told(joined)}, whose consent is missing; ask in a new job"
            : null;
    }

    /// <summary>Admits trees with the adopted set. No site can test their sums beforehand, so known columns need an approval.</summary>
    /// <exception cref="NoAnswerException">The approval is missing.</exception>
    public static void AdmitTrees(Func<OwnerTableSource> dataset, OwnerBook log, RoundOrder round, ExactAnswers trees)
    {
        if (log.CheckedGroup != trees.Group && log.AdoptedGroup == trees.Group)
        {
            new SiteHistory(dataset(), log, round).RequireApprovalOf(trees);
            log.CheckedGroup = trees.Group;
        }
    }

    private void RequireApprovalOf(ExactAnswers trees)
    {
        var columns = ColumnsOf(trees);
        string[] exposed = [.. Answers.Where(answer => answer.Columns.Overlaps(columns)).SelectMany(DifferenceTo).Distinct()];
        if (exposed is not [])
        {
            string title = $"trees on {string.Join(", ", columns.Order(StringComparer.Ordinal))}";
            string rule = $"with earlier answers, trees reveal the totals of {_requests.Told(exposed)}; set an epsilon";
            var request = new Ask(AskKind.Question, $"question: {TextTable.Printable(title)}\nsites: {_group}\n", title)
            {
                Details = [$"It was refused: {rule}."],
                Summary = RequestRatings.OfTrees([.. columns.Order(StringComparer.Ordinal)]),
            };
            source.Consent.RequireQuestion(request, rule);
        }
    }

    /// <summary>
    /// Admits training or an evaluation. A new set that is within k sites of an earlier job's needs an approval, whatever the columns: two
    /// fits always share the numbers of rows.
    /// </summary>
    /// <exception cref="NoAnswerException">The approval is missing.</exception>
    public void RequireApprovalOf(LoggedFit fit, string[] columns, int kMin, bool trains = true)
    {
        var fits = LoggedFit.Read(source.Book).FindAll(other => other.IsAttempt && other.IsEvaluation == fit.IsEvaluation);

        // A run's earlier entries may be of attempts that summed nothing.
        if (fits.GroupBy(other => other.Run).Any(run => run.Last().Sites.SequenceEqual(_parties)))
        {
            return;
        }

        // Site functions leave no attempt. Invited sites do not count, because they are only the server's word, and neither
        // does a set of which the owner was only warned.
        var summed = new EarlierSets(source).Jobs.Where(job => job is { Kind: FitKind.Fixed, IsReported: false });
        if (!fit.IsEvaluation && summed.Any(job => job.Sites.SequenceEqual(_parties)))
        {
            return;
        }

        var ofOtherRuns = fits.Where(other => other.Run != fit.Run);
        List<Answer> earlier = [.. ofOtherRuns.Select(other => new Answer(Text: null, other.Sites, []))];
        if (!fit.IsEvaluation)
        {
            // The other entries are also among the questions, which name their run.
            earlier.AddRange(book.Answers.Select(AnswerOf).Where(answer => answer.Parties is [Unrecorded]));

            // The server chooses run ids, so a query may have this run's.
            var others = Questions.Where(q => q.Run != fit.Run || !PreparationEntries.Include(q));
            earlier.AddRange(others.Select(q => new Answer(q.Text, q.Sites, [])));
        }

        string[] exposed = [.. earlier.SelectMany(ExposedWith).Distinct()];
        if (exposed is not [])
        {
            _requests.Require(_parties, exposed, columns, trains, waits: !fit.IsEvaluation);
        }

        string[] ExposedWith(Answer answer) =>
            answer.Parties is [Unrecorded] ? answer.Parties : SiteSet.Exposed(answer.Parties, _parties, kMin);
    }

    /// <summary>The request to adopt the round's parties. It has the same ID at every site.</summary>
    public Ask AdoptionRequest(TableQuery query)
    {
        string[] before = Answers.LastOrDefault(answer => !IsCurrent(answer) && answer.Text is not null)?.Parties ?? _parties;
        string[] joined = [.. _parties.Except(before)];
        string[] left = [.. before.Except(_parties)];
        string[] renewed = [.. joined.Select(_requests.NameOf).Intersect(left.Select(_requests.NameOf)).OfType<string>()];
        List<string> details = [$"The sites are now {_requests.NamesOf(_parties)}."];
        details.AddRange(joined.Select(party => $"New: {_requests.NamesOf([party])}."));
        details.AddRange(left.Select(party => $"No longer asked: {_requests.NamesOf([party])}."));
        details.AddRange(renewed.Select(name => $"'{name}' has a new key. Confirm with that site that the name is still its own."));
        if (Answers is [])
        {
            details.Add("Other sites have answered with another set. If you were not in it, your own totals are the difference.");
        }

        details.Add("The same question to the earlier and the new set gives the own answer of a site that is in only one of them.");
        details.Add("Such a question is first tested on a new site's rows alone. If a site has left, it needs an approval of its own.");
        details.Add("Once every owner has approved, the new set is adopted, and the earlier one is retired.");
        string title = $"A changed set of {_parties.Length} sites for exact answers";
        return new Ask(AskKind.Sites, SiteRequests.AdoptionTerms(_group), title)
        {
            Details = [.. details],
            Summary = RequestRatings.OfSites([.. joined.Select(_requests.ShortNameOf)], [.. left.Select(_requests.ShortNameOf)], query),
        };
    }

    private static HashSet<string> ColumnsOf(ExactAnswers entry) => [.. entry.Columns.Keys.Select(SketchKeys.ColumnOf).OfType<string>()];

    private Answer[] ReadAnswers()
    {
        Answer[] jobs = [.. new EarlierSets(source).Jobs.Select(job => new Answer(job.Run, job.Sites, []))];
        if (book.Answers.All(entry => entry.Group == _group) && Array.TrueForAll(jobs, IsCurrent))
        {
            return [];
        }

        return [.. book.Answers.Select(AnswerOf), .. jobs, .. Questions.Select(AnswerTo)];
    }

    private static Answer AnswerTo(LoggedQuestion question) => new(question.Text, question.Sites, [.. question.Subsets[0].Columns.Keys]);

    private Answer AnswerOf(ExactAnswers entry)
    {
        var known = Questions.Select(question => question.Sites).Prepend(_parties);
        string[]? parties = known.FirstOrDefault(ids => SiteRequests.GroupOf(ids) == entry.Group);
        return new Answer(Text: null, parties ?? [Unrecorded], ColumnsOf(entry));
    }

    private bool IsCurrent(Answer answer) => answer.Parties.SequenceEqual(_parties);

    private IEnumerable<string> DifferenceTo(Answer answer) =>
        answer.Parties is [Unrecorded] ? answer.Parties : answer.Parties.Except(_parties).Concat(_parties.Except(answer.Parties));

    /// <summary>
    /// The answers of other sets from which the question takes a new difference: it sums one of their columns for the first time with
    /// these sites, or its columns include, or are among, those of one that these sites have not given again.
    /// </summary>
    private IEnumerable<Answer> RepeatedBy(TableQuery query)
    {
        var current = Array.FindAll(Answers, IsCurrent);
        var columns = query.Fields.Select(query.Table.NameOf).ToHashSet();
        if (Array.Exists(current, answer => answer.Text == query.Text && answer.Columns.SetEquals(columns)))
        {
            return [];
        }

        string[] unsummed = [.. columns.Except(current.SelectMany(answer => answer.Columns))];
        return Answers.Except(current).Where(answer => answer.Columns.Overlaps(unsummed) || (IsOpen(answer) && IsNested(answer)));

        bool IsOpen(Answer answer) => answer.Text is not null && !Array.Exists(current, again => again.Text == answer.Text);

        bool IsNested(Answer answer) =>
            answer.Columns.Count > 0 && (columns.IsSupersetOf(answer.Columns) || columns.IsSubsetOf(answer.Columns));
    }

    /// <param name="Text">The question or the job; null for an entry of the disclosure log, which trees leave too.</param>
    /// <param name="Parties">The parties' ids.</param>
    /// <param name="Columns">The file's columns.</param>
    private sealed record Answer(string? Text, string[] Parties, HashSet<string> Columns);
}
