namespace DemoFl.Tables.Expressions;

/// <summary>A function's parameters as R names them, and R's matching of arguments (R Language Definition, section 4.3.2).</summary>
internal sealed class Signature
{
    /// <summary>Takes every argument that no other parameter does. The names of later parameters cannot be abbreviated.</summary>
    private const string Rest = "...";

    /// <summary>
    /// The functions that share each list of parameters. A list also has the parameters that are refused, because they decide whether an
    /// abbreviation is ambiguous.
    /// </summary>
    private static readonly (string Functions, string Parameters)[] Table =
    [
        ("log", "x base"),
        ("log2 log10 log1p exp expm1 sqrt abs sign floor ceiling trunc I", "x"),
        ("missing is.na isna as.Date as_date year month", "x"),
        ("as.integer as.character as.factor as.ordered droplevels cluster", "x"),
        ("as.numeric as.double", "x units"),
        ("round", "x digits"),
        ("plogis", "q"),
        ("qlogis", "p"),
        ("format", "x format"),
        ("difftime", "time1 time2 tz units"),
        ("pmin pmax", "... na.rm"),
        ("between", "x left right"),
        ("xor na_if", "x y"),
        ("ifelse", "test yes no"),
        ("if_else", "condition true false missing"),
        ("fifelse", "test yes no na"),
        ("case_when", "... .default"),
        ("replace", "x list values"),
        ("replace_na", "data replace"),
        ("c coalesce complete.cases", "..."),
        ("seq", "from to by length.out"),
        ("cut", "x breaks labels include.lowest right dig.lab ordered_result"),
        ("factor", "x levels labels exclude ordered"),
        ("ordered", "x levels labels exclude"),
        ("relevel", "x ref"),
        ("fct_relevel", ".f ... after"),
        ("fct_recode", ".f ..."),
        ("fct_collapse", ".f ... other_level"),
        ("addNA", "x ifany"),
        ("fct_explicit_na", "f na_level"),
        ("fct_na_value_to_level", "f level"),
        ("interaction", "... drop sep lex.order"),
        ("startsWith", "x prefix"),
        ("endsWith", "x suffix"),
        ("grepl", "pattern x ignore.case perl fixed"),
        ("str_detect str_starts", "string pattern negate"),
        ("substr", "x start stop"),
        ("substring", "text first last"),
        ("str_sub", "string start end"),
        ("rowSums", "x na.rm"),
        ("scale", "x center scale"),
        ("ns", "x df knots intercept Boundary.knots column"),
        ("poly", "x ... degree coefs raw simple"),
        ("offset", "object"),
        ("strata", "... na.group shortlabel sep"),
        ("Surv", "time time2 event type origin"),
    ];

    private static readonly Dictionary<string, Signature> All = Table
        .SelectMany(row => row.Functions.Split(' '), (row, function) => new Signature(function, row.Parameters.Split(' ')))
        .ToDictionary(signature => signature._function);

    private readonly string _function;
    private readonly string[] _parameters;

    private Signature(string function, string[] parameters)
    {
        _function = function;
        _parameters = parameters;
    }

    /// <summary>The parameters that an argument can take by its position or by an abbreviation.</summary>
    public string[] Leading => [.. _parameters.TakeWhile(parameter => parameter != Rest)];

    private string Usage => $"{_function}({string.Join(", ", _parameters)})";

    /// <summary>Null if the function is unknown.</summary>
    public static Signature? Of(string function) => All.GetValueOrDefault(function);

    /// <summary>Assigns a call's arguments to parameters: by their whole names, then by abbreviations, and then in order.</summary>
    /// <exception cref="ExpressionException">An argument fits no parameter, or several, or one that another has taken.</exception>
    public MatchedArguments Match(Syntax call)
    {
        Dictionary<string, Syntax> values = [];
        List<Syntax> open = [.. call.Operands];
        Take(argument => _parameters.Contains(argument.Value) ? argument.Value : null);

        string[] unnamed = [.. Leading.Except(values.Keys)];
        Take(argument => ParameterAbbreviatedBy(argument, unnamed));

        var free = new Queue<string>(Leading.Except(values.Keys));
        foreach (var argument in open.FindAll(argument => argument.Kind != SyntaxKind.Argument).Take(free.Count))
        {
            values[free.Dequeue()] = argument;
            open.Remove(argument);
        }

        if (open is [var unused, ..] && !_parameters.Contains(Rest))
        {
            string cause = unused.Kind == SyntaxKind.Argument ? $"the argument '{unused.Value}' is not supported" : "too many arguments";
            throw call.Error($"{cause}; the function is {Usage}");
        }

        return new MatchedArguments(call, values, [.. open]);

        void Take(Func<Syntax, string?> parameterOf)
        {
            foreach (var argument in open.FindAll(argument => argument.Kind == SyntaxKind.Argument))
            {
                if (parameterOf(argument) is not { } parameter)
                {
                    continue;
                }

                if (!values.TryAdd(parameter, argument.Operands[0]))
                {
                    throw call.Error($"the argument '{parameter}' is given twice");
                }

                open.Remove(argument);
            }
        }
    }

    /// <summary>The problem of <c>name = value</c> in a call that R would refuse, if no column has that name either.</summary>
    public string OnComparison(string name) =>
        Array.Exists(_parameters, parameter => parameter.StartsWith(name, StringComparison.Ordinal))
            ? $"the argument '{name}' is a constant here, where {Usage} needs a value of each row; a comparison is written with =="
            : $"the argument '{name}' is not supported; the function is {Usage}, and a comparison is written with ==";

    private static string? ParameterAbbreviatedBy(Syntax argument, string[] parameters)
    {
        string[] candidates = Array.FindAll(parameters, parameter => parameter.StartsWith(argument.Value, StringComparison.Ordinal));
        return candidates.Length <= 1
            ? candidates.SingleOrDefault()
            : throw argument.Error($"the argument '{argument.Value}' is ambiguous; write {string.Join(" or ", candidates)}");
    }
}
