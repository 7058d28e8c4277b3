using DemoFl.Identity;
using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Damage;

/// <summary>A job service in this process, with the key and token of its folder. Its log stays apart from the console.</summary>
internal sealed class FolderService(JobServer server, IdentityKey key, LogBook log, string token) : IAsyncDisposable
{
    public JobServer Server => server;

    public LogBook Log => log;

    /// <summary>The options of a client command.</summary>
    public string[] Access => ["--server", $"{server.Address}", "--token-file", token];

    public static async Task<FolderService> StartAsync(string folder)
    {
        string token = Path.Combine(Directory.CreateDirectory(folder).FullName, "admin.token");
        var key = IdentityKey.LoadOrCreate(Path.Combine(folder, "server.key"));
        var log = new LogBook(LogLevel.Warning);
        var settings = RunningServer.Settings(folder, key) with { Port = 0, HttpPort = 0, AdminToken = AdminToken.LoadOrCreate(token) };
        return new FolderService(await JobServer.StartAsync(settings, new JobDesk(), log.Configure), key, log, token);
    }

    public async Task<string> PageAsync(string route)
    {
        using var http = new HttpClient { BaseAddress = server.Pages };
        http.DefaultRequestHeaders.Authorization = new("Bearer", AdminToken.Read(token));
        using var response = await http.GetAsync(route);
        return System.Text.Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        key.Dispose();
    }
}
