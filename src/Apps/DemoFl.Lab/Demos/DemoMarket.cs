using DemoFl.Market;
using DemoFl.Marketplace;
using DemoFl.Marketplace.Desk;
using DemoFl.Marketplace.Members;
using DemoFl.Tables;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Lab.Demos;

/// <summary>A market in one process and a temporary folder: a buyer, and clinics that each list a part of the diabetes dataset.</summary>
internal sealed class DemoMarket : IAsyncDisposable
{
    public const int Clinics = 5;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-market-");
    private readonly HttpClient _web = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<Member> _members = [];
    private MarketServer? _server;

    /// <summary>The buyer, then the clinics.</summary>
    public IReadOnlyList<Member> Members => _members;

    public Member Buyer => _members[0];

    /// <param name="scrambled">The clinic whose labels are shuffled, from 1; null for none.</param>
    /// <param name="fixesRoles">Whether the last two clinics to consent validate, so that earnings are reproducible.</param>
    /// <param name="logging">Configures the server's log.</param>
    /// <param name="stop">Cancels the start.</param>
    public async Task StartAsync(int? scrambled, bool fixesRoles, Action<ILoggingBuilder> logging, CancellationToken stop)
    {
        _server = await MarketServer.StartAsync(new MarketSettings { Folder = PathOf("market") }, logging, TimeProvider.System, stop);
        await JoinAsync("buyer", stop);
        Buyer.Buyer.DrawRoles = fixesRoles ? owners => owners.Reverse() : null;
        for (int i = 1; i <= Clinics; i++)
        {
            var clinic = await JoinAsync($"clinic {i}", stop);
            string path = PathOf($"clinic {i}.csv");
            DiabetesTable.Write(path, row => row % Clinics == i - 1, isScrambled: scrambled == i);
            await clinic.ShareAsync(path, "Diabetes", TableDescription.Of(path, DiabetesTable.Target), new OwnerRules(), stop);
        }
    }

    /// <summary>Runs a sale to its end, reporting each checkpoint's step and RMSE.</summary>
    /// <returns>The sale's ID.</returns>
    public async Task<string> SellAsync(int steps, Action<int, double> report, CancellationToken stop)
    {
        var draft = await Buyer.DraftAsync("Diabetes progression", "research", DiabetesTable.Target, null, stop);
        string sale = await Buyer.OrderAsync(draft with { Steps = steps, Checks = Math.Clamp(steps / 20, 1, 5) }, stop);
        foreach (var clinic in _members.Skip(1))
        {
            await UntilAsync(clinic, () => clinic.Requests.ContainsKey(sale), stop);
            await clinic.AgreeAsync(sale, stop);
        }

        int told = 0;
        await UntilAsync(Buyer, IsOver, stop);
        return sale;

        bool IsOver()
        {
            bool isOver = Buyer.ModelOf(sale) is not null || Buyer.FailureOf(sale) is not null;
            for (var errors = Buyer.ErrorsOf(sale); told < errors.Count; told++)
            {
                report(errors[told].Steps, errors[told].Off);
            }

            return isOver;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            await member.DisposeAsync();
        }

        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _web.Dispose();
        _folder.Delete(recursive: true);
    }

    private static async Task UntilAsync(Member member, Func<bool> isSo, CancellationToken stop)
    {
        for (long version = -1; !isSo(); )
        {
            version = await member.NewsAsync(version, TimeSpan.FromSeconds(1), stop);
        }
    }

    private async Task<Member> JoinAsync(string name, CancellationToken stop)
    {
        var member = new Member(new MemberSettings(name, PathOf(name), _server!.Address), _web, TimeProvider.System, NullLogger.Instance);
        _members.Add(member);
        member.Start();
        await UntilAsync(member, () => member.Problem is null, stop);
        return member;
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);
}
