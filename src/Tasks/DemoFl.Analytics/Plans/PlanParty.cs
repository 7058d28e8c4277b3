using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// The party's side of <see cref="PlanRun"/>. It answers only the plan that the job announced, with that plan's sites, and only while
/// the owner's approval covers the table.
/// </summary>
/// <param name="offer">The announced plan; null if the job has none.</param>
/// <param name="source">The party's dataset.</param>
/// <param name="minRows">The owner's minimum row count.</param>
internal sealed class PlanParty(PlanOffer? offer, Func<OwnerTableSource> source, int minRows) : IPartySubject
{
    private readonly SiteReleaseParty _release = new();

    /// <summary>The parties of the questions so far, by name. Only the open one holds its table.</summary>
    private readonly ConcurrentDictionary<string, StudyParty> _parties = new();

    private OpenQuestion? _question;

    /// <inheritdoc cref="StudyParty.Owner"/>
    public SiteOwner Owner { get; init; } = new("");

    /// <inheritdoc cref="StudyParty.Runner"/>
    public ModelRunner? Runner { get; init; }

    /// <summary>The logged answers outside the plan when it was last found to reveal no more than its owner was told.</summary>
    private int? _otherAnswers;

    /// <summary>The pairs of groups whose small difference waits for the sites' total; null if that has yet to be found out.</summary>
    private ulong[]? _openPairs = offer?.Plan.Project is null ? [] : null;

    /// <summary>The pairs whose total hides their difference, as the last round has them.</summary>
    private ulong[] _hiddenPairs = [];

    /// <summary>The offer for the sites that have settled, and their names by their ids; null until a round shows them.</summary>
    private (PlanOffer Offer, Dictionary<string, string> Names)? _settled;

    private PlanOffer Offer => _settled?.Offer ?? Announced;

    private PlanOffer Announced => offer ?? throw new NoAnswerException("the job has announced no plan");

    public string? Objection(RoundOrder order) => order.RingBits == 64 ? null : $"a query needs the 64-bit ring, not {order.RingBits} bits";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var self = ((INodeContent)content).Node.Id;
        var state = PlanState.In(await content.BytesAsync(cancellation));
        FollowSettlement(state);
        var plan = Offer.Plan;
        if (state.Plan.Text != plan.Text || state is { Current: null, BySite: null } || order.Length < AnswerHeader.LengthOf(plan))
        {
            throw new NoAnswerException("the round does not belong to the plan that the job announced");
        }

        RequireSites(order, state, self);
        if (state.Parties is [])
        {
            return await HeavyWork.OnThreadOfItsOwn(() => RollCall(order, self, cancellation));
        }

        if (state.Differences is { Open: [_, ..] pairs })
        {
            return await HeavyWork.OnThreadOfItsOwn(() => CountDifferences(order, pairs, cancellation));
        }

        _hiddenPairs = state.Differences?.Hidden ?? [];
        if (state.Current is not { } planned)
        {
            return await HeavyWork.OnThreadOfItsOwn(() => AnswerBySite((SubjectOrder)order, self, state, cancellation));
        }

        if (plan.HasTooFewSites(planned))
        {
            throw new NoAnswerException($"the question '{planned.Name}' has fewer sites than the plan's k-min");
        }

        _release.NotePooled(order);
        try
        {
            return plan.Asks(planned, Offer.Site) ? await AnswerAsync((SubjectOrder)order, state, cancellation) : new BlankAnswer();
        }
        catch (Exception e) when (e is UnapprovedException or NoAnswerException { Waits: false } || TableVersion.IsUnreadable(e))
        {
            _question = null;
            _parties.TryRemove(planned.Name, out _);
            string text = $"{Offer.Site} does not answer the question '{planned.Name}': {NodeCodes.DetailOf(e)}";
            DiagnosticSink.Report(NodeCodes.AnswerFailed.Of($"{Offer.Site}: {planned.Name}", text));
            return Withheld(
                order,
                e switch
                {
                    UnapprovedException => SiteFault.Unapproved,
                    NoAnswerException => SiteFault.Refused,
                    _ => SiteFault.Unfit,
                }
            );
        }
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    /// <summary>Takes the sites of the first round after the roll call. Every later state must have the plan for those.</summary>
    private void FollowSettlement(PlanState state)
    {
        if (!Offer.IsSettling || state.Parties is [])
        {
            return;
        }

        var plan = Announced.Plan.Among(state.Plan.Sites);
        var names = state.Parties.Zip(plan.Sites).DistinctBy(site => site.First).ToDictionary();
        _settled = (Announced with { Plan = plan, Announced = Announced.Plan }, names);

        // No count equals this, so the set is compared with earlier answers before the first question.
        _otherAnswers = -1;
    }

    /// <summary>Without a roster, only the roll call's names tell two settled sets of one size apart.</summary>
    private OwnerTableSource WithSettledNames(OwnerTableSource dataset) =>
        _settled?.Names is { } names ? dataset with { NameOfSite = id => dataset.NameOfSite(id) ?? names.GetValueOrDefault(id) } : dataset;

    /// <summary>
    /// Each party checks that the state gives its name to its own id. All of them must answer, so no round has a sum unless every name is
    /// that of the party which claims it.
    /// </summary>
    private void RequireSites(RoundOrder order, PlanState state, NodeId self)
    {
        string[] sites = Offer.Plan.Sites;
        var ids = order.Participants.ToDictionary(party => party.Value.ToString());
        var expected = state.Parties is [] ? QueryLevels.PartiesOf(order) : [.. state.Parties.Order(StringComparer.Ordinal)];
        ExactGroup.Require(order, expected, Offer.Plan.MinRows, minRows);
        bool mayLackSites = Offer.IsSettling && ids.Count >= Offer.Plan.MinSites && ids.Count < sites.Length;
        bool areTheSites =
            (sites.Length == ids.Count || mayLackSites) && sites.Contains(Offer.Site) && sites.Zip(state.Parties).All(HasItsOwnId);
        if (sites is not [] && !areTheSites)
        {
            throw new NoAnswerException($"the round's parties are not the plan's sites, {string.Join(", ", sites)}");
        }

        bool HasItsOwnId((string Name, string Id) site)
        {
            var party = ids[site.Id];
            return site.Name == Offer.Site ? party == self : Offer.IsListed(site.Name, party);
        }
    }

    private PartyAnswer RollCall(RoundOrder order, NodeId self, CancellationToken cancellation)
    {
        if (Offer.NeedsApproval && source().Consent.ApprovedOf(Offer.Request) is null)
        {
            throw new NoAnswerException("its owner has not approved the plan");
        }

        if (Offer.IsSettling)
        {
            var schema = TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(Offer.Plan.Schema));
            SmallTable.Decline(source(), schema, Offer.Plan.MinRows, cancellation);
        }

        if (ObjectionAfterOtherAnswers(isStart: true, cancellation) is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        if (Offer.Plan.Sites is [])
        {
            return new BlankAnswer();
        }

        long[] words = new long[order.Length];
        words[Array.IndexOf(Offer.Plan.Sites, Offer.Site)] = order.Participants.IndexOf(self) + 1;
        if (_openPairs is not [_, ..] pairs || order.Length != AnswerHeader.RollCallOf(Offer.Plan))
        {
            return new ExactAnswer(words) { Exemption = LogExemption.NoData };
        }

        PooledDifferences.Name(pairs).CopyTo(words, AnswerHeader.LengthOf(Offer.Plan));
        return new ExactAnswer(words) { Exemption = LogExemption.Rating };
    }

    private ExactAnswer CountDifferences(RoundOrder order, ulong[] pairs, CancellationToken cancellation)
    {
        int header = AnswerHeader.LengthOf(Offer.Plan);
        if (Offer.Plan.Project is null || order.Length != header + pairs.Length)
        {
            throw new NoAnswerException("the round does not belong to the plan that the job announced");
        }

        if (source().Consent.ApprovedOf(Offer.Request) is null)
        {
            throw new NoAnswerException("its owner has not approved the plan");
        }

        long[] counts = new ProjectFindings(Offer, source()).CountDifferences(pairs, cancellation);
        return new ExactAnswer([.. new long[header], .. counts]) { Exemption = LogExemption.Rating };
    }

    /// <summary>Leaves a request if the plan reveals more than its owner was told, because of other answers or a total.</summary>
    private string? ObjectionAfterOtherAnswers(bool isStart, CancellationToken cancellation)
    {
        if (!Offer.NeedsApproval)
        {
            return null;
        }

        var dataset = WithSettledNames(source());
        string[] own = [.. Offer.Own.Select(planned => $"{Offer.Plan.QuestionOf(planned)}")];
        int questions = WeightLog.Read(dataset).Count(entry => !own.Contains(entry.Name) || entry.Schema != Offer.Plan.Schema);
        int code = QuestionLog.Read(dataset.Book).Count(CodeEntries.Include);
        int others = questions + code + new EarlierSets(dataset, Offer).Count;
        bool hasNews = isStart || _openPairs is not [] || others != (_otherAnswers ?? others);
        var review = new PlanReview(Offer, dataset, cancellation) { HiddenPairs = isStart ? null : _hiddenPairs };
        var request = hasNews ? review.RevealsMore() : null;
        string cause = Offer.Missing is [] ? "after other answers" : "without the missing sites";
        if (request is not null && dataset.Consent.AskAgain(request, cause) is { } refusal)
        {
            return refusal;
        }

        _otherAnswers = others;
        _openPairs = hasNews ? review.OpenPairs : [];
        return null;
    }

    /// <summary>Answers as if the question's sites were the round's only parties, behind a header of zeros.</summary>
    private async Task<PartyAnswer> AnswerAsync(SubjectOrder order, PlanState state, CancellationToken cancellation)
    {
        var planned = state.Current!;
        int header = AnswerHeader.LengthOf(state.Plan);
        var own = state.StateOf(planned, state.Sums);
        var inner = order with
        {
            Terms = order.Terms with { Subject = own.Question.Subject, Length = order.Length - header },
            Participants = [.. order.Participants.Where(party => own.Parties.Contains(party.Value.ToString()))],
            KMin = own.Parties.Length,
        };
        var question = _question?.Name == planned.Name ? _question : Open(planned);
        _question = question;
        if (Offer.NeedsApproval && source().Consent.ApprovedOf(Offer.Request) is null)
        {
            throw new UnapprovedException("its owner has not approved the plan");
        }

        if (await HeavyWork.OnThreadOfItsOwn(() => ObjectionAfterOtherAnswers(isStart: false, cancellation)) is { } objection)
        {
            throw new UnapprovedException(objection);
        }

        var answer = await question.Party.AnswerAsync(inner, own, cancellation);
        if (question.UncheckedVersion is { } approved)
        {
            var version = await HeavyWork.OnThreadOfItsOwn(() => TableVersion.Of(Offer, source(), cancellation));
            _question =
                version.Digest == approved
                    ? question with
                    {
                        UncheckedVersion = null,
                    }
                    : throw new UnapprovedException("the table has changed since its owner approved the plan");
        }

        if (answer is BlankAnswer)
        {
            return answer;
        }

        var vector = new RingVector(RingWidth.Bits64, inner.Length);
        answer.Write(vector, new RingVector(RingWidth.Bits64, order.LaneCount));
        long[] words = [.. new long[header], .. Enumerable.Range(0, vector.Length).Select(vector.SignedAt)];
        return new ExactAnswer(words) { Book = answer.Book, Exemption = answer.Exemption };
    }

    /// <summary>Answers the rounds after the last question. They have no header, so that no site is named for what it withholds.</summary>
    private PartyAnswer AnswerBySite(SubjectOrder order, NodeId self, PlanState state, CancellationToken cancellation)
    {
        var bySite = PlanSheets.Of(state);
        string version = TableVersion.Of(Offer, source(), cancellation).Digest;
        bool isApproved = !Offer.NeedsApproval || source().Consent.ApprovedOf(Offer.Request)?.Version == version;
        StudyParty.OwnPart[] parts = isApproved ? [.. bySite.Questions.Select(PartOf).OfType<StudyParty.OwnPart>()] : [];
        var request = PlanSheets.RequestOf(Offer.Plan, version, ExactGroup.Of(order));
        var figures = Array.ConvertAll(parts, part => part.Figures);
        var own = new SiteOffer(Owner.Of(source()), request, figures, index => parts[index].Record());
        return _release.Answer(order, self, state.BySite!, bySite.Sheets, own);

        StudyParty.OwnPart? PartOf((string Name, StudyFindings Findings) question)
        {
            var party = _parties.GetValueOrDefault(question.Name);
            try
            {
                var inner = order with { Terms = order.Terms with { Subject = question.Findings.Study.State.Question.Subject } };
                return party?.OwnPartOf(inner, question.Findings, cancellation);
            }
            catch (Exception e) when (e is NoAnswerException || TableVersion.IsUnreadable(e))
            {
                string text = $"{Offer.Site} has no figures of its own for the question '{question.Name}': {NodeCodes.DetailOf(e)}";
                DiagnosticSink.Report(NodeCodes.AnswerFailed.Of($"{Offer.Site}: {question.Name}", text));
                return null;
            }
            finally
            {
                party?.CloseTable();
            }
        }
    }

    /// <summary>Another node on this table may have answered since the round began.</summary>
    private void Recheck()
    {
        if (ObjectionAfterOtherAnswers(isStart: false, CancellationToken.None) is { } objection)
        {
            throw new UnapprovedException(objection);
        }
    }

    /// <summary>Returns if the approval covers a finding that a round has shown.</summary>
    private void RequireApprovalOf(string finding, Func<PlanReview, Ask?> withFinding)
    {
        var request = Offer.NeedsApproval ? withFinding(new PlanReview(Offer, source(), CancellationToken.None)) : null;
        if (request is not null && source().Consent.AskAgain(request, $"because {finding}") is not null)
        {
            throw new UnapprovedException($"{finding}, which the approval did not mention; {request.HowToApprove}");
        }
    }

    private OpenQuestion Open(PlannedQuestion planned)
    {
        _question?.Party.CloseTable();
        var question = new OpenQuestion(
            planned.Name,
            new StudyParty(() => source() with { RecheckPlan = Recheck }, minRows)
            {
                IsForPlan = true,
                Runner = Runner,
                RequireOwnEstimates = () => RequireApprovalOf("few sites inform an estimate", review => review.WithOwnEstimates()),
                RequireFewSites = covers =>
                    RequireApprovalOf("few sites have a group or a column", review => review.WithFewSites(planned, covers)),
                MayCountFlows = () => !Offer.NeedsApproval || DisclosureKeys.MentionsFlows(source().Consent.ApprovedOf(Offer.Request)),
            },
            UncheckedVersion: null
        );
        _parties[planned.Name] = question.Party;
        if (!Offer.NeedsApproval)
        {
            return question;
        }

        string approved = source().Consent.ApprovedOf(Offer.Request)?.Version
            ?? throw new UnapprovedException("its owner has not approved the plan");

        // A project's readings rest on its own approval, and must not outlast it.
        if (Offer.Plan.Project is null)
        {
            var schema = Analysis.Of(Offer.Plan.QuestionOf(planned)).Schema;
            ColumnReadings.AcceptWith(Offer.Request, source(), schema, Offer.Plan.FieldsOf(planned));
        }

        return question with
        {
            UncheckedVersion = approved,
        };
    }

    /// <summary>Random words follow the header. Zeros would reveal the other sites' sum.</summary>
    private ExactAnswer Withheld(RoundOrder order, SiteFault fault)
    {
        long[] words = new long[order.Length];
        RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(words.AsSpan(AnswerHeader.LengthOf(Offer.Plan))));
        words[Math.Max(0, Array.IndexOf(Offer.Plan.Sites, Offer.Site))] = AnswerHeader.WordOf(fault);
        return new ExactAnswer(words) { Exemption = LogExemption.NoData };
    }

    /// <param name="Name">The question's name.</param>
    /// <param name="Party">Keeps one snapshot of the table for all of its rounds.</param>
    /// <param name="UncheckedVersion">The approved version of the table, until it has been compared after taking that snapshot.</param>
    private sealed record OpenQuestion(string Name, StudyParty Party, string? UncheckedVersion);

    private sealed class UnapprovedException(string message) : Exception(message);
}
