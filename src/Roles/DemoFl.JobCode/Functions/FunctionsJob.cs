using DemoFl.Analytics.Disclosure;
using DemoFl.Functions;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>
/// One job of site functions at one party. Each call is checked, charged, computed, checked again and stored, in that order. The process
/// starts with the first call. Thread-safe.
/// </summary>
internal sealed class FunctionsJob : ISupervisedJob, ISiteCalls
{
    private readonly FunctionsOffer _job;
    private readonly RunningCall _running;
    private readonly FunctionCaller _caller;
    private readonly CallFailures _failures;
    private readonly ArgumentCheck? _check;

    private volatile bool _isClosed;

    // Only the running call uses these.
    private CallAccount? _account;
    private bool _isEntered;

    /// <param name="job">The job, with its data at this party.</param>
    /// <param name="consent">The owner's approvals.</param>
    /// <param name="idle">Completes when no earlier instance of the job writes its files.</param>
    public FunctionsJob(FunctionsOffer job, IFunctionsConsent consent, Task idle)
    {
        _job = job;
        Consent = consent;
        _check = job.Request.Rules is { } rules ? job.Data.CheckOf(rules, job.Code) : null;
        Packages = job.Code is { } code ? new PackageCheck(job.Settings, code, HasTable) : null;
        _caller = new FunctionCaller(job, consent);
        _running = new RunningCall(idle, TimeProvider.System) { OutlastsRounds = _caller.HasScheduler };
        _failures = new CallFailures(job);
    }

    public IFunctionsConsent Consent { get; }

    public CodePermit Permit => Consent.Permit;

    public PackageCheck? Packages { get; }

    /// <inheritdoc cref="FunctionsOffer.Offer"/>
    public JobOffer Offer
    {
        get => _job.Offer;
        set => _job.Offer = value;
    }

    /// <summary>Whether the node hands over a table.</summary>
    public bool HasTable => _job.Data.Handover is not null;

    /// <summary>The number of sites that the job names.</summary>
    public int NamedSites => _job.Sites.Length;

    public bool IsRunning => _running.IsBusy || _caller.IsRunning;

    public Hash256 Terms => CallBroadcast.TermsOf(Offer.Terms.CodeSha256, Offer.Terms.Plan, Offer.Brief.Dataset, Offer.Terms.Runtime);

    public SiteVersions Versions => _caller.Versions;

    public Func<bool>? IsQueued => _caller.HasScheduler ? () => _caller.IsQueued : null;

    private FunctionsRequest Request => _job.Request;

    public Task<CallValue> ResultOfAsync(FunctionCall call, RoundOrder order, CancellationToken cancellation) =>
        RunAsync(call.Hash, order, abandon => AnswerAsync(call, order, abandon), cancellation);

    public Task RequireReadyAsync(RoundOrder order, CancellationToken cancellation) =>
        Request.MaySettle
            ? RunAsync(
                order.Content,
                order,
                abandon => HeavyWork.OnThreadOfItsOwn<CallValue>(() => RequireEnoughPersons(abandon)),
                cancellation
            )
            : throw new NoAnswerException("the round has no call, and the job's sites may not settle");

    public void Halt()
    {
        _ = _running.AbandonAsync();
        _caller.Stop();
    }

    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        await _running.AbandonAsync();
        await _caller.DisposeAsync();
    }

    private async Task<CallValue> RunAsync(
        Hash256 call,
        RoundOrder order,
        Func<CancellationToken, Task<CallValue>> work,
        CancellationToken cancellation
    )
    {
        Permit.Require();
        Consent.RequireSites(order);
        try
        {
            return await _running.AwaitAsync(call, work, cancellation);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            Permit.Require();
            throw new NoAnswerException("it has abandoned the call", e) { Cause = DeclineCause.Failed };
        }
    }

    /// <summary>Returns an empty result.</summary>
    private MapValue RequireEnoughPersons(CancellationToken cancellation)
    {
        _job.Data.Digest(cancellation);
        if (_job.Data.Table?.Persons < _job.MinRows)
        {
            throw new NoAnswerException(TableHandover.TooFew(_job.MinRows)) { Cause = DeclineCause.TooSmall };
        }

        return new MapValue();
    }

    private async Task<CallValue> AnswerAsync(FunctionCall call, RoundOrder order, CancellationToken abandon)
    {
        try
        {
            if (_isClosed)
            {
                throw new OperationCanceledException();
            }

            // Otherwise a call could take a summed function's result by site, or sum what the owner expects to read afterwards.
            if (call.Layout.IsReleased != Request.Released.Contains(call.Function))
            {
                string kind = call.Layout.IsReleased ? "does not name" : "names";
                throw new CallFaultException(CallFault.UnknownFunction, $"the job's key released {kind} {call.Function}");
            }

            _account ??= new CallAccount(_job.Log, _job.Results);
            if (_account.StoredResultOf(call) is { } stored)
            {
                call.Layout.Check(stored, order.Participants.Length);
                return stored;
            }

            var sent = call.ArgumentsFor(_job.Site);
            var arguments = _check?.Apply(call.Function, sent) ?? sent;
            KeepingCall.Of(_job, call)?.RequireAllowed();
            Enter(_account, order, abandon);
            _account.Charge(call, arguments, Offer.Brief.Author, ChargeProject);
            return await ComputeAsync(_account, call, arguments, order.Participants.Length, abandon);
        }
        catch (CallFaultException failure)
        {
            _failures.Report(call, failure, hasLog: _account?.Job is not null, _caller.Lines);
            throw;
        }
        catch (CodeException failure)
        {
            _failures.Report(failure);
            throw new NoAnswerException(failure.Told, failure);
        }

        void ChargeProject(int number) =>
            Consent.Project?.Charge(new ProjectCounts(Calls: 1, Numbers: call.Layout.Numbers), KeyOf(call, number));
    }

    /// <summary>Identifies a call's charge, which a crash can make the node repeat.</summary>
    private string KeyOf(FunctionCall call, int number) => $"{FunctionsOffer.IdOf(Offer)} {number} {call.Hash}";

    private async Task<CallValue> ComputeAsync(
        CallAccount account,
        FunctionCall call,
        MapValue arguments,
        int sites,
        CancellationToken stop
    )
    {
        try
        {
            var result = await _caller.CallAsync(call, arguments, stop);
            _job.Workspace?.Require();
            if (KeepingCall.Of(_job, call) is { } keeping)
            {
                Permit.Require();
                RequireUnchanged(account.Job!, stop);
                result = keeping.Store(result, account, stop);
            }

            call.Layout.Check(result, sites);
            if (result is TableValue { Rows: var rows } && rows > Request.ReleasedRows)
            {
                string detail = $"the table has {rows} rows, and released-rows is {Request.ReleasedRows}";
                throw new CallFaultException(CallFault.TooManyRows, detail);
            }

            // Code that reads its own files may have seen a part of a change.
            RequireUnchanged(account.Job!, stop);
            if (result is TableValue released)
            {
                string key = $"{KeyOf(call, account.Calls)} {SiteData.DigestOf(released)}";
                Consent.Project?.Charge(new ProjectCounts(ReleasedRows: released.Rows), key);
            }

            account.Store(result!);
            return result!;
        }
        catch (CallFaultException failure) when (!stop.IsCancellationRequested)
        {
            account.Fail(failure.Fault);
            throw;
        }
        catch (CallFaultException)
        {
            // Ending the process of an abandoned call is no fault of the code.
            throw new OperationCanceledException(stop);
        }
    }

    /// <summary>Pins the data at the first call, and enters the job in the disclosure log before any call is charged.</summary>
    private void Enter(CallAccount account, RoundOrder order, CancellationToken cancellation)
    {
        if (account.Job is { } pinned)
        {
            RequireUnchanged(pinned, cancellation);
        }

        string digest = account.Job?.Data ?? _job.Data.Digest(cancellation);
        if (_job.Data.Table?.Persons < _job.MinRows)
        {
            throw new NoAnswerException(TableHandover.TooFew(_job.MinRows));
        }

        if (account.Job is null)
        {
            RequireToldOfRows();
            account.Begin(_job.ToLog(digest));
        }

        if (!_isEntered && _job.KeepsBook)
        {
            ExactGroup.Enter(() => EnterInDisclosureLog(order));
            _isEntered = true;
        }
    }

    /// <summary>The table may have changed since the request was worded, or another job may have been answered.</summary>
    private void RequireToldOfRows()
    {
        var answers = _job.AnswersOn(_job.Data.Table);
        if (answers?.RequestBeyond(Consent.Disclosures, _job.Data.Table!.Share) is { } request)
        {
            answers.Require(request);
        }
    }

    private void EnterInDisclosureLog(RoundOrder order)
    {
        var place = _job.SitePlace()!;
        string run = $"{order.Run}";
        new AskedQuestion(run, place.Author, _job.Text, Request.Schema ?? "").AppendTo(place.Book);
        if (_job.AnswersOn(_job.Data.Table) is not { } answers)
        {
            OwnerBook.Open(place.Book).UpdateBeside(() => true);
            return;
        }

        answers.Enter(run, QueryLevels.PartiesOf(order));
    }

    private void RequireUnchanged(LoggedJob job, CancellationToken cancellation)
    {
        try
        {
            if (_job.Data.Digest(cancellation) != job.Data)
            {
                throw new CallFaultException(CallFault.DataChanged, "the data differs from that of the job's first call");
            }
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw new CallFaultException(CallFault.DataChanged, $"the data cannot be read as at the job's first call: {Refusals.Line(e)}");
        }
    }
}
