using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node policy</c>: looks at a policy file without starting a node.</summary>
internal sealed class NodePolicyCommand
{
    /// <summary>Settings that are about more than a job says.</summary>
    private static readonly string[] BeyondJobs = ["servers", "runs", "leaders", "lead", "columns", "data-share", "max-epsilon", "max-delta", "max-rounds", "max-rounds-a-day"];

    private readonly Option<int> _minK = new(Flags.MinK)
    {
        Description = "The node's option of this name.", DefaultValueFactory = _ => new NodePolicy().MinKMin,
    };

    private readonly Option<int> _minLeaders = new(Flags.MinLeaders)
    {
        Description = "The node's option of this name.", DefaultValueFactory = _ => new NodePolicy().MinLeaders,
    };

    public static Command Create() => new NodePolicyCommand().Build();

    private Command Build() => new("policy", "Check policy files, which restrict the jobs a node accepts.") { CreateCheck(), CreateExplain() };

    private static Command CreateExplain()
    {
        var task = new Argument<string>("TASK") { HelpName = "TASK", Description = "A name for --allow, or ledger or market." };
        task.AcceptOnlyFromAmong([.. Declarations.All.Select(d => d.Task).Distinct()]);
        var json = Facts.JsonOption();
        var command = new Command("explain", """
            Show what a task reveals, and to whom, at each level. Allowing the task consents to this.

            Examples:
              demofl node policy explain trees
            """) { task, json };
        command.SetAction(parsed =>
        {
            string name = parsed.GetRequiredValue(task);
            var facts = new JsonObject { ["task"] = name, ["reveals"] = DisclosureText.Consent(name) };
            Facts.Write(parsed, json, facts, output => output.WriteLine(DisclosureText.Consent(name)));
            return ExitCode.Success;
        });
        return command;
    }

    private Command CreateCheck()
    {
        var file = new Argument<FileInfo>("FILE") { Description = "The policy file." };
        var job = new Option<FileInfo?>("--job") { Description = "Job file to test against the policy; reports each violation." };
        var set = SharedOptions.Set();
        var dataset = new Option<string?>("--dataset") { Description = "Name of the dataset whose level applies to the job." };
        var json = Facts.JsonOption();
        var command = new Command("check", $"""
            Validate a policy file for `demofl node --policy`, and optionally test a job against it. Exit code 3: the job would be refused.

            A policy file is a list of `key: value` lines; lists are written `[a, b]`. An omitted key sets no limit unless it has a default:
            {string.Join(Environment.NewLine, PolicySettings.All.Select(s => $"  {s.Key,-20} {s.Meaning} ({s.Range})"))}

            Examples:
              demofl node policy check policy.yaml
              demofl node policy check policy.yaml --job job.yaml
            """) { file, job, set, dataset, _minK, _minLeaders, json };
        command.SetAction(parsed => Check(
            parsed, parsed.GetRequiredValue(file).ToString(), parsed.GetValue(job)?.ToString(), parsed.GetValue(set)!, parsed.GetValue(dataset), json));
        return command;
    }

    private int Check(ParseResult parsed, string path, string? job, string[] overrides, string? dataset, Option<bool> json)
    {
        var (policy, settings) = PolicyReader.ReadAll(path);
        var facts = new JsonObject { ["policy"] = new JsonObject(settings.Select(s => KeyValuePair.Create(s.Setting.Key, (JsonNode?)s.Value))) };
        var values = job is null && overrides.Length == 0 ? null : JobFile.Read(job, overrides);
        var floors = policy.Applied(new NodePolicy(parsed.GetValue(_minLeaders), parsed.GetValue(_minK)));
        var asked = values is null ? null : JobFileFacts.Of(values) with { Dataset = dataset ?? values.TextOf(QueueKeys.Dataset) };
        var refusals = asked is null ? null : RefusalsOf(asked, policy, floors);
        string[] options = values is null || refusals is not [] ? [] : [.. OptionsFor(values, policy)];
        string? reveals = values?.Task.DeclarationOf(values).Consent(values.Layout);
        if (asked is { Leaders: not null, KMin: TwoSites.Count, HasNoise: false })
        {
            reveals += " In a sum over two sites, the other site learns your site's totals.";
        }

        string[] unknown = [.. settings.Select(s => s.Setting.Key).Where(k => BeyondJobs.Contains(k))];
        if (refusals is not null)
        {
            facts["refuses"] = JsonOutput.ArrayOf(refusals.Select(r => r.ToString()));
            facts["reveals"] = reveals;
            facts["beyondTheJob"] = JsonOutput.ArrayOf(unknown);
        }

        if (options is not [])
        {
            facts["needsOptions"] = JsonOutput.ArrayOf(options);
        }

        Facts.Write(parsed, json, facts, output =>
        {
            Write(output, path, job ?? "The job", settings, refusals, unknown);
            if (options is not [])
            {
                output.WriteLine($"The policy alone does not suffice: the node takes part only with {string.Join(' ', options)}.");
            }

            if (values is not null && policy.Columns is { } allowed && PlannedColumns(values).Except(allowed).ToArray() is [_, ..] omitted)
            {
                output.WriteLine(TextTable.Printable(
                    $"The plan reads columns that the policy omits: {string.Join(", ", omitted)}. "
                    + "Your node refuses to read them, unless your mapping takes them from listed columns."));
            }

            if (reveals is not null)
            {
                output.WriteLine(reveals);
            }
        });
        return refusals is { Length: > 0 } ? ExitCode.Refused : ExitCode.Success;
    }

    private static PolicyRefusal[] RefusalsOf(JobFacts job, OwnerPolicy policy, NodePolicy floors)
    {
        PolicyRefusal[] ofPolicy = [.. policy.Refuses(job)];
        return [.. ofPolicy, .. job.Below(floors).ExceptBy(ofPolicy.Select(refusal => refusal.Setting), refusal => refusal.Setting)];
    }

    /// <summary>The node's options without which it refuses a job that the policy does not rule out.</summary>
    private static IEnumerable<string> OptionsFor(JobValues job, OwnerPolicy policy)
    {
        var declared = job.Task.DeclarationOf(job);
        bool needsName = declared is { IsAllowedByDefault: false, NeedsApproval: false, Protection: not Protection.Approved };
        if (job.Task.HasServer && needsName && policy.Subjects is null && job.Task.ConsentFor(job) is { } task)
        {
            yield return $"{Flags.Allow} {task}";
        }

        if (declared is { IsLogged: true, Protection: not Protection.Dp }
            && job.Get(TreeKeys.MinRows) is < SmallestCount.Usual and int minRows)
        {
            yield return $"{Flags.MinRows} {minRows}";
        }

        if (job.Task.HasServer && !job.Delivery.HasLeaders && policy.Layouts is null)
        {
            yield return Flags.AllowPlain;
        }
    }

    /// <summary>The schema's names of the columns that a study plan reads; none for another job.</summary>
    private static string[] PlannedColumns(JobValues job)
    {
        try
        {
            if (job.Task.PlanOf(job) is not { } plan)
            {
                return [];
            }

            var fields = job.ReadSchema(job.Schema).Fields;
            return [.. plan.Questions.SelectMany(question => plan.FieldsOf(question)).Select(field => fields[field].Name)];
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or IOException)
        {
            // An owner may have the plan without its schema. The output says that columns are not fully checked.
            return [];
        }
    }

    private static void Write(
        TextWriter output, string path, string job, IReadOnlyList<(PolicySetting Setting, string Value)> settings, PolicyRefusal[]? refusals, string[] unknown)
    {
        output.WriteLine(TextTable.Printable($"{path} {(settings.Count == 0 ? "sets no key, so only the defaults apply." : "says:")}"));
        foreach (var (setting, value) in settings)
        {
            output.WriteLine($"  {setting.Key,-20} {TextTable.Printable(value)}");
        }

        if (refusals is null)
        {
            return;
        }

        string accepted = unknown.Length == 0 ? "would be accepted" : "would be accepted, as far as a job file shows";
        output.WriteLine();
        output.WriteLine(TextTable.Printable(refusals.Length == 0 ? $"{job} {accepted}." : $"{job} would be refused:"));
        foreach (var refusal in refusals)
        {
            output.WriteLine(TextTable.Printable($"  {refusal}"));
        }

        if (unknown.Length > 0)
        {
            output.WriteLine($"Not fully checkable from a job file: {string.Join(", ", unknown)}. A node checks these when it joins, loads its data or opens a round.");
        }
    }
}
