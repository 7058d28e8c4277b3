using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.Sharing;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>The rounds of an announced job. Only one node is real, and each other party gives the same answers.</summary>
/// <param name="step">The step that has announced it.</param>
/// <param name="job">The job as the server runs it.</param>
/// <param name="offer">Its announcement.</param>
/// <param name="parties">The names of the parties in its rounds.</param>
/// <param name="nextCall">Numbers the calls of a history, so that none repeats another.</param>
internal sealed class ServedJob(Step step, Relay.Job job, JobOffer offer, string[] parties, Func<int> nextCall)
{
    private readonly NodeId[] _ids = [.. parties.Select(OwnedNode.IdOf).OrderBy(id => id.Value)];
    private SubjectState? _state = job.Begin;
    private ulong _round = 1;

    public Step Step => step;

    public JobOffer Offer => offer;

    /// <summary>Whether the node has had a round of it.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The next round with its content; null if the job is over.</summary>
    public (RoundOrder Order, ReadOnlyMemory<byte> Content)? NextRound()
    {
        HasBegun = true;
        if (step.Act == Act.Training)
        {
            RoundOrder order = _round == 1 ? Preparation() : Training();
            return (order, ReadOnlyMemory<byte>.Empty);
        }

        if (step.CallsFunctions)
        {
            return Call();
        }

        if (_state is not null && job.About.Next(_state) is NextStep.Ask { Question: SubjectQuestion question })
        {
            return (OrderOf(question.Terms), _state.Content);
        }

        return null;
    }

    /// <summary>Commits a round.</summary>
    public void Take(RoundOrder order, PartyAnswer answer)
    {
        _round++;
        if (step.Act == Act.Training || step.CallsFunctions)
        {
            return;
        }

        var own = new RingVector(RingWidth.Bits64, order.Length);
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, order.LaneCount);
        if (PlanState.Find(_state!.Content) is { Parties: [] } rollCall)
        {
            long[] positions = [.. rollCall.Plan.Sites.Select(site => Array.IndexOf(_ids, OwnedNode.IdOf(site)) + 1L)];
            new ExactAnswer([.. positions, .. new long[order.Length - positions.Length]]).Write(sum, lanes);
        }
        else
        {
            // A header that withholds the answer names one site.
            answer.Write(own, lanes);
            int copies = answer.Exemption == LogExemption.NoData && step.IsStudy ? 1 : _ids.Length;
            Array.ForEach(_ids[..copies], _ => sum.Add(own));
        }

        try
        {
            _state = job.About.Take(_state, order, new RoundSum(_ids.Length, sum, lanes, [])).State;
        }
        catch (UnusableSumException)
        {
            _state = null;
        }
    }

    private SubjectOrder Preparation()
    {
        string subject = QueryLevels.SubjectOf(TableRun.Preparation, ProtectionLevel.Strict);
        return OrderOf(new SubjectTerms(subject, default, new TablePreparation(job.Table!, true).Length));
    }

    private RoundSpec Training()
    {
        var rules = job.Rules;
        return new(
            offer.Run,
            new Round(_round),
            default,
            rules.Layout,
            rules.Encoding,
            rules.Training,
            [.. _ids],
            rules.KMin,
            default,
            default
        )
        {
            HasChecksum = true,
            Details = new RoundDetails(RoundPurpose.Update, Index: 1, Rounds: 1, job.Parameters.Tensors.Count),
        };
    }

    private (RoundOrder, ReadOnlyMemory<byte>) Call()
    {
        string function = step.Act == Act.Release ? "rows" : "total";
        var layout = ResultLayout.Of(OwnedNode.ResultOf(function), ProjectModel.ReleasedRows);
        var call = FunctionCall.Of(nextCall(), new CallRequest(function, new MapValue(), layout));
        var content = CallBroadcast.Of(CallBroadcast.TermsOf("", offer.Terms.Plan, offer.Brief.Dataset), call);
        var terms = new SubjectTerms(FunctionsRun.Task, content.Hash, (int)layout.LengthFor(_ids.Length));
        return (OrderOf(terms), content.Bytes.ToArray());
    }

    private SubjectOrder OrderOf(SubjectTerms terms) =>
        new(offer.Run, new Round(_round), terms, job.Rules.Layout, [.. _ids], _ids.Length, default, default) { HasChecksum = true };
}
