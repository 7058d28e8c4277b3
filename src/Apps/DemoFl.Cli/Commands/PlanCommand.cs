using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Cli.Commands.Plan;
using DemoFl.Jobs;
using DemoFl.Sharing;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl plan</c>: recommends an update compression for the parties' bandwidth.</summary>
internal sealed class PlanCommand
{
    private static readonly string[] Values = ["none", "16", "8"];
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<LinkSpeed?> _up = LinkSpeed.Option(
        "--up",
        "Upload bandwidth of the slowest party, such as 10Mbit/s.",
        required: true
    );
    private readonly Option<LinkSpeed?> _down = LinkSpeed.Option(
        "--down",
        "Download bandwidth of the slowest party. Default: the same as --up.",
        required: false
    );
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new PlanCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "plan",
            """
            Estimate a party's traffic and transfer time per round, and recommend a compression setting.

            Examples:
              demofl plan job.yaml --up 10Mbit/s --down 50Mbit/s
              demofl plan --set model=cnn --set data=mnist:mnist --up 2Mbit/s
            """
        )
        {
            _jobPath,
            _set,
            _up,
            _down,
            _json,
        };
        command.SetAction(Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        string? path = parsed.GetValue(_jobPath)?.FullName;
        string[] set = parsed.GetValue(_set)!;
        var up = parsed.GetValue(_up)!.Value;
        var down = parsed.GetValue(_down) ?? up;
        var values = JobFile.Read(path, set);
        if (values.Task.IsDriven)
        {
            throw new CliException(FunctionsTask.NeedsDriver);
        }

        if (values.Task.HasFixedWidth(values))
        {
            throw new CliException(
                "Jobs with differential privacy or trees always use 64 bits per value and cannot be compressed. Plan a job that sends updates."
            );
        }

        int parameters = JobFactory.Make(values).Parameters.Length;
        CompressionChoice[] ways = [.. Values.Select(value => WayOf(value))];
        var best = CompressionChoice.Best(ways);
        bool isLate = best.Party.Seconds > Math.Max(values.UploadDeadline.TotalSeconds, values.DeadlineCap?.TotalSeconds ?? 0);
        var facts = new JsonObject
        {
            ["model"] = values.Model,
            ["parameters"] = parameters,
            ["upBitsPerSecond"] = up.BitsPerSecond,
            ["downBitsPerSecond"] = down.BitsPerSecond,
            ["ways"] = new JsonArray([.. ways.Select(w => w.ToJson())]),
            ["recommended"] = best.Compress,
            ["uploadDeadlineSeconds"] = values.UploadDeadline.TotalSeconds,
            ["fitsDeadline"] = !isLate,
        };
        bool showsWarning = isLate && DiagnosticSink.Admit(SlowLink());
        Facts.Write(parsed, _json, facts, output =>
        {
            output.WriteLine(IRunPlan.Line("model", $"{TextTable.Printable(values.Model)}, {parameters:N0} parameters"));
            output.WriteLine(IRunPlan.Line("link", $"{up} up, {down} down"));
            output.WriteLine();
            Write(ways, output);
            output.WriteLine();
            LeaderTraffic.Write(values, best.Party.BytesUp, output);
            output.WriteLine(IRunPlan.Line("advice", $"compress: {best.Compress}"));
            if (showsWarning)
            {
                output.WriteLine(TextTable.Printable(SlowLink().ToString()));
            }
        });
        return ExitCode.Success;

        Diagnostic SlowLink()
        {
            // A leader's separate sum follows the upload deadline.
            double seconds = best.Party.Seconds;
            string deadline = values.Texts[DeadlineKeys.Upload.Key];
            return SetupCodes.SlowLink.Of($"upload-deadline is {deadline}, and transfers alone take {seconds:0} s of it: raise it.");
        }

        CompressionChoice WayOf(string value)
        {
            var (way, objection) = Read([.. set, $"compress={value}"]);
            int bits = way is null ? int.Parse(value, CultureInfo.InvariantCulture) : 8 * way.Delivery.ValueBytes(way.ValueBits);
            long bytesUp = ((long)parameters * bits / 8) + (Lanes.Count * sizeof(ulong)),
                bytesDown = (long)parameters * sizeof(float);
            var leader = TransferOf(LeaderTraffic.Sent(values) * bytesUp, bytesDown + (long)(LeaderTraffic.Received(values) * bytesUp));
            return new CompressionChoice(value, bits, TransferOf(bytesUp, bytesDown), leader, objection);
        }

        RoundTransfer TransferOf(long bytesUp, long bytesDown) =>
            new(bytesUp, bytesDown, up.SecondsFor(bytesUp) + down.SecondsFor(bytesDown));

        (JobValues? Values, string? Objection) Read(string[] overrides)
        {
            try
            {
                return (JobFile.Read(path, overrides), null);
            }
            catch (SettingsException e)
            {
                return (null, e.Message);
            }
        }
    }

    private static void Write(CompressionChoice[] ways, TextWriter output)
    {
        string sender = ways[0].Busiest == ways[0].Party ? "a party" : "a leader";
        var table = new TextTable("compress", "bits", $"{sender} sends", "receives", "seconds a round");
        foreach (var way in ways.Where(w => w.Objection is null))
        {
            var (up, down, seconds) = way.Busiest;
            string time = seconds.ToString(seconds < 10 ? "0.0" : "0", CultureInfo.InvariantCulture);
            table.Add(way.Compress, $"{way.Bits}", Bytes.Show(up), Bytes.Show(down), time);
        }

        table.Write(output);
        foreach (var way in ways.Where(w => w.Objection is not null))
        {
            output.WriteLine($"not {way.Compress}: {way.Objection}");
        }
    }
}
