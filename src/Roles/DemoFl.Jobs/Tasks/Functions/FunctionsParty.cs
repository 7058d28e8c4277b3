using System.Runtime.InteropServices;
using DemoFl.Functions;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.Sharing;

namespace DemoFl.Jobs;

/// <summary>One site's side of one job of site functions: its approval, its limits, its data and its functions.</summary>
internal interface ISiteCalls
{
    /// <summary>The <see cref="CallBroadcast.TermsOf"/> of the job as it was announced to this site.</summary>
    Hash256 Terms { get; }

    /// <summary>The software that has computed the last result; none if that was stored before the node started.</summary>
    SiteVersions Versions { get; }

    /// <summary>The site's result, which has passed the layout's check. A repeated call gets the same values.</summary>
    /// <param name="call">The call.</param>
    /// <param name="order">The round that asks for it.</param>
    /// <param name="cancellation">Ends the wait, but not the computation, which a repeated round can still use.</param>
    /// <exception cref="CallFaultException">The call has no result here. The owner has been told the details.</exception>
    /// <exception cref="NoAnswerException">The site cannot take part in the job.</exception>
    Task<CallValue> ResultOfAsync(FunctionCall call, RoundOrder order, CancellationToken cancellation);

    /// <summary>Answers the roll call of a job whose sites may settle. It runs no function, and charges and logs no call.</summary>
    /// <exception cref="NoAnswerException">The cohort is too small, or the site cannot take part in the job.</exception>
    Task RequireReadyAsync(RoundOrder order, CancellationToken cancellation);
}

/// <summary>Answers the rounds of site functions. A fault uploads nothing, and the server learns only its kind.</summary>
/// <param name="calls">Null if the node has joined another kind of job.</param>
internal sealed class FunctionsParty(ISiteCalls? calls) : IPartySubject
{
    public const string NoFunctions = "this party does not run site functions";

    private const int RingBits = 64;

    public string? Objection(RoundOrder order)
    {
        if (!order.Delivery.HasLeaders)
        {
            return "site functions need secure aggregation, and the round has no leaders";
        }

        if (order.KMin < order.Participants.Length)
        {
            return "site functions need all of a fixed set of parties, and the round lets parties drop out";
        }

        return order.RingBits == RingBits ? null : $"site functions are summed in words of {RingBits} bits, and the round has others";
    }

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        if (calls is null || content is not INodeContent { Node: var node })
        {
            throw new NoAnswerException(NoFunctions);
        }

        if (order.IsOnlyRollCall)
        {
            await calls.RequireReadyAsync(order, cancellation);
            return new BlankAnswer();
        }

        var call = CallBroadcast.CallIn(await content.BytesAsync(cancellation), calls.Terms);
        int sites = order.Participants.Length;
        if (order.Length != call.Layout.LengthFor(sites))
        {
            throw new NoAnswerException("the round's length is not that of its call's layout");
        }

        try
        {
            var result = await calls.ResultOfAsync(call, order, cancellation);
            return new CallAnswer(call.Layout, result, sites, order.Participants.IndexOf(node.Id))
            {
                Versions = calls.Versions,
                Form = call.Layout is ReleasedLayout ? AnswerForm.Table : AnswerForm.Summed,
            };
        }
        catch (CallFaultException failure)
        {
            throw failure.Fault.ToRefusal();
        }
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    /// <summary>It has no disclosure log, whose head the leaders would have to acknowledge in a further round trip.</summary>
    private sealed class CallAnswer(ResultLayout layout, CallValue result, int sites, int place) : PartyAnswer
    {
        public override void Write(RingVector vector, RingVector lanes) =>
            layout.Write(result, sites, place, MemoryMarshal.Cast<byte, long>(vector.Bytes));
    }
}
