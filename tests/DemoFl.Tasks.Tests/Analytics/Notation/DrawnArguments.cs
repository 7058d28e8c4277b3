namespace DemoFl.Analytics.Tests.Notation;

/// <summary>Spells calls as R's users do: with arguments by position, name or abbreviation, in any order, and with slips.</summary>
internal sealed class DrawnArguments(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _causes = [];

    /// <summary>Words of which a refusal of the current draw must have one. There are none if it has to equal R's.</summary>
    public string[] TakeCauses()
    {
        string[] causes = [.. _causes];
        _causes.Clear();
        return causes;
    }

    /// <summary>A text that DemoFl refuses, with words of the true cause.</summary>
    public string Refused(string text, string cause)
    {
        _causes.Add(cause);
        return text;
    }

    public int Next(int count) => _random.Next(count);

    public T OneOf<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>One of the values, or as often none.</summary>
    public string? Maybe(params string[] values) => _random.Next(2) == 0 ? null : OneOf(values);

    /// <param name="signature">The function and its parameters in R's order, separated by spaces.</param>
    /// <param name="values">One for each parameter; null for one that is not given.</param>
    public string Call(string signature, params string?[] values)
    {
        string[] words = signature.Split(' ');
        List<string> arguments = [];
        List<string> named = [];
        bool hasGap = false;
        foreach (var (parameter, value) in words[1..].Zip(values))
        {
            hasGap |= value is null;
            if (value is not null && !hasGap && _random.Next(2) == 0)
            {
                arguments.Add(value);
            }
            else if (value is not null)
            {
                named.Add($"{NameOf(parameter, words[1..])} = {value}");
            }
        }

        if (_random.Next(40) == 0)
        {
            string slip = named is [var first, ..] ? OneOf(first, "zone = no") : "zone = no";
            named.Add(Refused(slip, "argument"));
        }

        named.ForEach(argument => arguments.Insert(_random.Next(arguments.Count + 1), argument));
        return $"{words[0]}({string.Join(", ", arguments)})";
    }

    private string NameOf(string parameter, string[] all)
    {
        string prefix = parameter[.._random.Next(1, parameter.Length + 1)];
        if (_random.Next(2) == 0 || prefix is "in" or "break" || all.Contains(prefix))
        {
            return parameter;
        }

        if (all.Count(other => other.StartsWith(prefix, StringComparison.Ordinal)) == 1)
        {
            return prefix;
        }

        return _random.Next(8) == 0 ? Refused(prefix, "argument") : parameter;
    }
}
