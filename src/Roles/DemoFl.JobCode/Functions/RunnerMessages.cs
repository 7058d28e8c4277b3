using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>Writes a runner's requests and reads its replies. A malformed one gives an <see cref="InvalidDataException"/>.</summary>
internal static class RunnerMessages
{
    public const string Released = "released";

    private const string Summed = "summed";
    private const string Kept = "kept";

    private static readonly DiagnosticCode[] Warnings = [FunctionCodes.ChainedAssignment];

    public static MapValue Load(string site, TableValue? table, string? path, bool isSample) =>
        new()
        {
            ["op"] = new TextValue("load"),
            ["siteKey"] = ArrayValue.Of(SiteRandom.KeyOf(site)),
            ["table"] = table,
            ["path"] = path is null ? null : new TextValue(path),
            ["isSample"] = ArrayValue.Of(isSample ? 1L : 0L),
        };

    public static MapValue Call(string site, string function, bool isReleased, MapValue arguments, MapValue? labels) =>
        new()
        {
            ["op"] = new TextValue("call"),
            ["siteKey"] = ArrayValue.Of(SiteRandom.KeyOf(site)),
            ["function"] = new TextValue(function),
            ["kind"] = new TextValue(isReleased ? Released : Summed),
            ["arguments"] = arguments,
            ["layout"] = labels,
        };

    /// <summary>Names the kind of a call that is not released. Only its layout decides whether the result is summed or kept.</summary>
    public static MapValue AsMarked(MapValue call, IEnumerable<MarkedFunction> marks)
    {
        if (call.Text("kind") == Summed && marks.Any(mark => mark.IsKept && mark.Name == call.Text("function")))
        {
            call.Items["kind"] = new TextValue(Kept);
        }

        return call;
    }

    public static MapValue Run(SampleRun run)
    {
        var request = Call(run.Site, run.Function, run.IsReleased, run.Arguments, run.Labels);
        if (run.IsTrial)
        {
            request.Items["op"] = new TextValue("try");
            request.Items["table"] = run.Table;
            request.Items["salt"] = run.WatchesSeeds ? ArrayValue.Of(run.Salt) : null;
            request.Items["saltedSeeds"] = run.SaltedSeeds is null ? null : MapValue.ListOf(run.SaltedSeeds);
        }

        return request;
    }

    public static MarkedFunction[] FunctionsIn(MapValue reply) => [.. reply.List("functions").Select(FunctionOf)];

    public static IEnumerable<Diagnostic> WarningsIn(MapValue reply) =>
        reply["warnings"] is ListValue warnings ? warnings.Items.Select(WarningOf) : [];

    public static SampleResult SampleResultIn(MapValue reply, TimeSpan elapsed)
    {
        return new SampleResult(reply["result"], elapsed)
        {
            NeverEqual = TextsOf("neverEqual"),
            Seeds = TextsOf("seeds"),
            OwnSeeds = TextsOf("ownSeeds"),
        };

        string[] TextsOf(string name) => reply[name] is null ? [] : reply.Texts(name);
    }

    private static MarkedFunction FunctionOf(CallValue? item)
    {
        var function = CallValue.As<MapValue>(item);
        int maxRows = (int)function.Integer("maxRows", max: int.MaxValue);
        string[] bySite = function.Texts("bySite");
        MapValue[] parameters = function["parameters"] is null ? [] : [.. function.List("parameters").Select(CallValue.As<MapValue>)];
        return new MarkedFunction(function.Text("name"), function.Text("kind") == Released, maxRows)
        {
            IsKept = function.Text("kind") == Kept,
            BySite = bySite,
            Parameters = Array.ConvertAll(parameters, RuleOf),
            HasDeclarations = Array.Exists(parameters, parameter => parameter["kind"] is not null),
        };
    }

    private static ParameterRule RuleOf(MapValue parameter)
    {
        var kind = ParameterKind.Numbers;
        if (parameter["kind"] is not null && !Enum.TryParse(parameter.Text("kind"), ignoreCase: true, out kind))
        {
            throw new InvalidDataException("The reply has an unknown declaration.");
        }

        return new ParameterRule(parameter.Text("name"), kind)
        {
            Texts = parameter["texts"] is null ? null : parameter.Texts("texts"),
            Values = FloatsIn(parameter["values"]),
            Min = FloatsIn(parameter["min"]) is [var min] ? min : null,
            Max = FloatsIn(parameter["max"]) is [var max] ? max : null,
            Shape = FloatsIn(parameter["shape"])?.Select(length => (int)length).ToArray(),
            Pattern = parameter["pattern"] is null ? null : parameter.Text("pattern"),
        };
    }

    private static double[]? FloatsIn(CallValue? value) =>
        value switch
        {
            null => null,
            ArrayValue { Elements: double[] floats } => floats,
            _ => throw new InvalidDataException("A declaration's numbers are no floats."),
        };

    private static Diagnostic WarningOf(CallValue? item)
    {
        var warning = CallValue.As<MapValue>(item);
        var code = Array.Find(Warnings, known => known.Name == warning.Text("code"));
        return code?.Of(TextTable.Printable(warning.Text("subject")), TextTable.Printable(warning.Text("text")))
            ?? throw new InvalidDataException("The reply has an unknown warning.");
    }
}
