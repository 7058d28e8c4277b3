using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Lab.Demos;
using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market demo</c>: a whole market on one machine.</summary>
internal sealed class MarketDemo
{
    private const int Clinics = DemoMarket.Clinics;

    private readonly Option<int?> _scrambled = new Option<int?>("--scrambled")
    {
        Description = "Shuffle this clinic's labels, to see what bad data earns.",
    }.AcceptOnlyFromAmong("1", "2", "3");
    private readonly Option<bool> _pages = new("--pages")
    {
        Description = "Serve web pages for the buyer and the clinics, and buy the model in a browser.",
    };
    private readonly Option<int> _steps = new("--steps")
    {
        Description = "Number of training steps.",
        DefaultValueFactory = _ => 100,
        Hidden = true,
    };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new MarketDemo().Build();

    private Command Build()
    {
        var demo = new Command(
            "demo",
            $"""
            Run a local demo of a model sale: {Clinics} clinics train and validate an encrypted model, a contract pays each for its
            contribution, and only the buyer decrypts it. The demo uses real encryption and a public dataset on
            diabetes. It takes a minute or two.

            Examples:
              demofl market demo
              demofl market demo --scrambled 2
              demofl market demo --pages
            """
        )
        {
            _scrambled,
            _pages,
            _steps,
            _json,
        };
        demo.SetAction((parsed, _) => RunAsync(parsed));
        return demo;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        using var stop = new StopSignal(watchInput: false);
        await using var market = new DemoMarket();

        // The narration shows the buyer's warnings beside the model, so its members report to a sink that shows nothing.
        var sink = DiagnosticSink.Current;
        DiagnosticSink.Current = parsed.GetValue(_pages) ? sink : new DiagnosticSink(_ => { });
        await market.StartAsync(
            parsed.GetValue(_scrambled),
            fixesRoles: !parsed.GetValue(_pages),
            ConsoleLog.At(LogLevel.Warning),
            stop.Token
        );
        DiagnosticSink.Current = sink;
        if (!parsed.GetValue(_pages))
        {
            return await SellAsync(parsed, market, stop.Token);
        }

        await ShowPagesAsync(parsed, market.Members, stop.Token);
        return ExitCode.Success;
    }

    /// <summary>With <c>--json</c>, the narration goes to standard error.</summary>
    private TextWriter Narration(ParseResult parsed) =>
        parsed.GetValue(_json) ? CommandContext.Current.Error : CommandContext.Current.Output;

    private async Task ShowPagesAsync(ParseResult parsed, IReadOnlyList<Member> members, CancellationToken stop)
    {
        var text = Narration(parsed);
        var links = new JsonObject();
        var shown = new List<MemberPages>();
        try
        {
            text.WriteLine("Each member has its own page. Sign up on each one you want to use; the buyer orders, and the clinics accept:");
            foreach (var member in members)
            {
                shown.Add(
                    await MemberPages.StartAsync(member, IPAddress.Loopback, port: 0, certificate: null, ConsoleLog.At(LogLevel.Warning))
                );
                links[member.Name] = $"{shown[^1].Address}#code={shown[^1].Code}";
            }

            Facts.Write(parsed, _json, new JsonObject { ["pages"] = links }, output =>
            {
                foreach (var (name, link) in links)
                {
                    output.WriteLine($"  {name, -10} {link}");
                }
            });
            text.WriteLine("Ctrl-C ends the demonstration, and removes all that it made.");
            await Task.Delay(Timeout.InfiniteTimeSpan, stop).ContinueWith(_ => { }, TaskScheduler.Default);
        }
        finally
        {
            foreach (var pages in shown)
            {
                await pages.DisposeAsync();
            }
        }
    }

    private async Task<int> SellAsync(ParseResult parsed, DemoMarket market, CancellationToken stop)
    {
        var text = Narration(parsed);
        int steps = parsed.GetValue(_steps);
        var clock = Stopwatch.StartNew();
        text.WriteLine($"A buyer pays 5 units for a model of diabetes progression. {Clinics} clinics train and validate it.");
        text.WriteLine(
            "Nobody sees their rows, and they do not see the model: it is encrypted by a key of 3,072 bits, which the buyer makes now."
        );
        text.WriteLine("Step 0 is the baseline, which predicts the mean. The best checkpoint is sold.");
        text.WriteLine();
        text.WriteLine("  step             RMSE");
        void Report(int step, double off) => text.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {step, 4}   {off, 14:0.0}"));
        var buyer = market.Buyer;
        string sale = await market.SellAsync(steps, Report, stop);
        if (buyer.FailureOf(sale) is { } failure)
        {
            var facts = new JsonObject { ["sold"] = false, ["problem"] = failure };
            Facts.Write(parsed, _json, facts, output => output.WriteLine($"The model was not sold. {failure}"));
            return ExitCode.Failed;
        }

        Facts.Write(parsed, _json, await ShowAsync(text, buyer, sale, stop), _ => { });
        text.WriteLine();
        text.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{clock.Elapsed.TotalSeconds:0} s. Do it yourself in a browser: demofl market demo --pages. More: docs/guides/market.md"
            )
        );
        return ExitCode.Success;
    }

    private static async Task<JsonObject> ShowAsync(TextWriter text, Member buyer, string sale, CancellationToken stop)
    {
        var payouts = new JsonArray();
        var coefficients = new JsonObject();
        text.WriteLine();
        text.WriteLine($"  {"", -12} {"", -10} {"earned", 7}");
        foreach (var (name, part, earned) in await buyer.PayAsync(sale, stop))
        {
            text.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {name, -12} {part, -10} {earned, 7:0.0000}"));
            payouts.Add(
                new JsonObject
                {
                    ["name"] = name,
                    ["role"] = $"{part}",
                    ["earned"] = earned,
                }
            );
        }

        text.WriteLine();
        text.WriteLine("The buyer decrypts the model. Coefficients (change in progression per unit of each feature):");
        foreach (var (input, adds) in buyer.ModelOf(sale)!.Skip(1))
        {
            text.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {input, -12} {adds, 8:0.000}"));
            coefficients[input] = adds;
        }

        var warnings = buyer.WarningsOf(buyer.Known(sale));
        foreach (var warning in warnings.Where(DiagnosticSink.Admit))
        {
            text.WriteLine(TextTable.Printable(warning.ToString()));
        }

        var result = new JsonObject
        {
            ["sold"] = true,
            ["payouts"] = payouts,
            ["coefficients"] = coefficients,
        };
        return DiagnosticJson.AddTo(result, warnings);
    }
}
