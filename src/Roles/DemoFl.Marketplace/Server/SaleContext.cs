using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>The server's handle on one sale: its stored state, and requests to its participants with time limits.</summary>
internal sealed class SaleContext(string id, SaleStore sales, RequestQueues questions, MemberPresence presence, TimeProvider clock)
    : ISaleParties
{
    /// <summary>A member that is online gets this multiple of the patience for one response.</summary>
    private const int BusyFactor = 10;

    public SaleFacts Facts => sales.Find(id)!;

    public ModelRequest Request => Facts.ReadRequest();

    public TimeSpan TimeLeft => Request.Deadline - clock.GetUtcNow();

    public SaleFacts Change(Func<SaleFacts, SaleFacts> change) => sales.Change(id, change);

    public Task<SaleFacts> WhenAsync(Func<SaleFacts, bool> isSo, CancellationToken stop) => sales.WhenAsync(id, isSo, stop);

    /// <exception cref="SaleFailedException">The participant is absent.</exception>
    public async Task<SaleAnswer> AskAsync(Account who, SaleQuestion question, CancellationToken stop)
    {
        using var withdraw = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var answer = questions.PartiesOf(id).AskAsync(who, question, withdraw.Token);
        long asked = clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await answer.WaitAsync(presence.Interval, clock, stop);
            }
            catch (TimeoutException)
            {
                bool isAbsent = presence.IsAbsent(who);
                if (isAbsent || clock.GetElapsedTime(asked) > BusyFactor * presence.Patience)
                {
                    await withdraw.CancelAsync();
                    throw new SaleFailedException($"{NameOf(who)} {(isAbsent ? "was offline for too long" : "did not respond in time")}.");
                }
            }
        }
    }

    /// <exception cref="SaleFailedException">A participant is absent or refuses.</exception>
    public Task<T[]> AskAllAsync<T>(IEnumerable<Account> participants, SaleQuestion question, CancellationToken stop)
        where T : SaleAnswer =>
        Task.WhenAll(participants.Select(async who => (await AskAsync(who, question, stop)).Expect<T>(NameOf(who))));

    /// <summary>Trains from the last checkpoint, then has the validators report the results to the contract.</summary>
    public async Task<Findings> TrainAsync(CancellationToken stop)
    {
        var sale = Sale.Parse(Change(f => f with { Stage = SaleStage.Training }).Terms!);
        var start = new ModelLineage(sale).Start;
        var course = new SaleCourse(sale, this, sales.ProgressOf(id) ?? SaleProgress.From(start, sale.Models), Keep);
        var (found, signature) = await course.RunAsync(stop);
        Change(f => f with { Found = found });
        await AskAllAsync<ConfirmAnswer>(sale.Terms.Validators, new ConfirmQuestion(found, signature), stop);
        return found;
    }

    private void Keep(SaleProgress progress)
    {
        sales.KeepProgress(id, progress);
        Change(f => f with { Steps = progress.Steps, Errors = progress.Errors });
    }

    private string NameOf(Account who) => Facts.Participants().FirstOrDefault(p => p.Account == who).Name ?? who.Address;
}
