namespace DemoFl.Tables.Expressions;

/// <summary>A call's arguments by the parameters of its <see cref="Signature"/>.</summary>
/// <param name="call">The call.</param>
/// <param name="values">The value of each parameter that is given.</param>
/// <param name="rest">The arguments of <c>...</c>, which may have names.</param>
internal sealed class MatchedArguments(Syntax call, Dictionary<string, Syntax> values, Syntax[] rest)
{
    public Syntax Call => call;

    /// <summary>The parameters that are given, with their values, in the order of the call.</summary>
    public IEnumerable<(string Parameter, Syntax Value)> Given =>
        from pair in values
        orderby pair.Value.Start
        select (pair.Key, pair.Value);

    /// <summary>The values of <c>...</c>, without their names.</summary>
    public Syntax[] Rest => Array.ConvertAll(rest, argument => argument.Kind == SyntaxKind.Argument ? argument.Operands[0] : argument);

    /// <summary>The arguments of <c>...</c>, each of which says <c>name = value</c>.</summary>
    /// <exception cref="ExpressionException">One has no name.</exception>
    public IEnumerable<(string Name, Syntax Value)> NamedRest =>
        Array.TrueForAll(rest, argument => argument.Kind == SyntaxKind.Argument)
            ? rest.Select(argument => (argument.Value, argument.Operands[0]))
            : throw Error("write each further argument as new = \"old\"");

    /// <summary>The value of a parameter that the function needs.</summary>
    /// <exception cref="ExpressionException">It is not given.</exception>
    public Syntax this[string parameter] => values.GetValueOrDefault(parameter) ?? throw Error($"the argument '{parameter}' is missing");

    /// <summary>The values of <c>...</c>, where a name could only be a misspelt option.</summary>
    /// <exception cref="ExpressionException">There is none, or one has a name.</exception>
    public Syntax[] RequireRest()
    {
        if (Array.Find(rest, argument => argument.Kind == SyntaxKind.Argument) is { } named)
        {
            throw Error($"the argument '{named.Value}' is not supported; only an option takes a name here, which must be written in full");
        }

        return rest is [] ? throw Error("the values are missing") : rest;
    }

    /// <summary>Null if the parameter is not given, or is <c>NULL</c>.</summary>
    public Syntax? Find(string parameter) => values.GetValueOrDefault(parameter) is { } value && !value.IsName("NULL") ? value : null;

    public bool IsGiven(string parameter) => values.ContainsKey(parameter);

    /// <summary>The value of an option that is a text; null if it is not given.</summary>
    /// <exception cref="ExpressionException">It is something else.</exception>
    public string? Text(string parameter) =>
        Find(parameter) switch
        {
            null => null,
            { Kind: SyntaxKind.Text } text => text.Value,
            _ => throw Error($"the argument '{parameter}' must be a text in quotes"),
        };

    /// <exception cref="ExpressionException">One of the parameters is given.</exception>
    public void Refuse(string remedy, params string[] parameters)
    {
        if (Array.Find(parameters, parameter => Find(parameter) is not null) is { } given)
        {
            throw Error($"the argument '{given}' is not supported; {remedy}");
        }
    }

    public ExpressionException Error(string problem) => call.Error(problem);
}
