using DemoFl.Protocol;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// One call as the sites receive it: a header with its position, function and layout, then the arguments, then those of single sites. Its
/// hash identifies the call wherever it is repeated. Immutable.
/// </summary>
internal sealed class FunctionCall
{
    /// <summary>The limit on the encoded arguments and labels.</summary>
    public const int MaxBytes = 32 << 20;

    private const int Version = 1;
    private const int MaxNameLength = 64;

    /// <summary>Reads the header. The arguments stay encoded, because the server has no use for them.</summary>
    /// <exception cref="InvalidDataException">The header is malformed, or the call exceeds a limit.</exception>
    public FunctionCall(Blob content)
    {
        if (content.Length > MaxBytes)
        {
            throw new InvalidDataException(
                $"The call's arguments have {content.Length >> 20} MiB, and at most {MaxBytes >> 20} are allowed. Split the call."
            );
        }

        Content = content;
        var header = CallValue.As<MapValue>(Reader().Read());
        header.Integer("version", Version, Version);
        Position = (int)header.Integer("position", max: int.MaxValue);
        Function = header.Text("function");
        Layout = ResultLayout.Parse(header["layout"]);
        if (!IsName(Function))
        {
            throw new InvalidDataException($"A function's name has up to {MaxNameLength} ASCII letters, digits, dots and underscores.");
        }
    }

    public Blob Content { get; }

    public Hash256 Hash => Content.Hash;

    /// <summary>The number of answered calls before this one in the driver's program.</summary>
    public int Position { get; }

    public string Function { get; }

    public ResultLayout Layout { get; }

    public static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '.');

    /// <inheritdoc cref="FunctionCall(Blob)" path="/exception"/>
    public static FunctionCall Of(int position, CallRequest request)
    {
        if (request.SiteArguments is not null && !request.Layout.IsReleased)
        {
            throw new InvalidDataException("Only a released function takes arguments by site.");
        }

        var header = new MapValue
        {
            ["version"] = ArrayValue.Of(Version),
            ["position"] = ArrayValue.Of(position),
            ["function"] = new TextValue(request.Function),
            ["layout"] = request.Layout.ToValue(),
            ["follows"] = request.Follows is null ? null : new TextValue(request.Follows),
        };
        return new FunctionCall(new Blob(ValueFormat.ToBytes([header, request.Arguments, request.SiteArguments])));
    }

    /// <summary>The common arguments, with the site's own in addition or in their place.</summary>
    /// <exception cref="CallFaultException">They are malformed, or the call names other sites but not this one.</exception>
    public MapValue ArgumentsFor(string site)
    {
        try
        {
            var reader = Reader();
            reader.Read();
            var arguments = CallValue.As<MapValue>(reader.Read());

            // In a sum, arguments by site would let the analyst switch off all sites but one.
            if (reader.Read() is not MapValue bySite || !Layout.IsReleased)
            {
                return arguments;
            }

            string named = string.Join(", ", bySite.Items.Keys);
            var own = bySite[site] as MapValue ?? throw new CallFaultException(CallFault.NoSiteArguments, $"the call names only {named}");
            foreach (var (name, value) in own.Items)
            {
                arguments.Items[name] = value;
            }

            return arguments;
        }
        catch (InvalidDataException e)
        {
            throw new CallFaultException(CallFault.BadArguments, e.Message);
        }
    }

    private ValueReader Reader() => new(new BlobStream(Content), Content.Length);
}

/// <summary>A call as a driver makes it, before it has a position.</summary>
internal sealed record CallRequest(string Function, MapValue Arguments, ResultLayout Layout)
{
    /// <summary>For a released function: a map from each site's name to its further arguments. Otherwise null.</summary>
    public MapValue? SiteArguments { get; init; }

    /// <summary>
    /// The hash of the driver's previous call, or the driver's random id if it has skipped that call; null for a job's first call. Equal
    /// calls at one position thus share a total only if the same calls have led to them.
    /// </summary>
    public string? Follows { get; init; }
}
