using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.Rounds.Functions;

namespace DemoFl.Jobs;

/// <summary>Holds every text, number, label and key of one argument against its parameter's rule, however they are nested.</summary>
internal sealed class ValueCheck(ParameterRule rule, PlainNames names)
{
    private readonly Regex? _pattern = rule.Pattern is null ? null : rule.ToRegex();
    private readonly HashSet<string> _choices = [.. rule.Texts ?? []];

    private bool TakesAnyNumbers => rule is { Kind: ParameterKind.Numbers, Min: null, Max: null, Shape: null };

    /// <summary>The argument, with each formula replaced by its rendering.</summary>
    /// <exception cref="FormatException">The rule does not allow it. The message may quote the argument.</exception>
    public CallValue? Apply(CallValue? argument)
    {
        if (rule.Kind == ParameterKind.Unchecked)
        {
            return argument;
        }

        // R's as.formula pastes several texts into one, which nobody has parsed.
        if (rule.Kind == ParameterKind.Formula && argument is not (TextValue or ArrayValue { Elements: string?[] { Length: 1 } }))
        {
            throw new FormatException("it is not one text");
        }

        // Several fixed values, such as 0 and 1, could weight single rows.
        int[]? shape = rule.Values is null ? rule.Shape : [];
        if (shape is not null && !HasShape(argument, shape))
        {
            throw new FormatException("it has another type or shape");
        }

        return Check(argument);
    }

    private static bool HasShape(CallValue? value, int[] shape)
    {
        if (value is not ArrayValue array)
        {
            return false;
        }

        // R has no single numbers, and sends a vector of length one as such a number.
        int[] lengths = array.Dimensions is [] && shape is [_] ? [1] : array.Dimensions;
        return lengths.Length == shape.Length && lengths.Zip(shape, Fits).All(fits => fits);

        static bool Fits(int length, int declared) => declared == length || declared == ParameterRule.AnyLength;
    }

    private CallValue? Check(CallValue? value) =>
        value switch
        {
            TextValue text => new TextValue(CheckText(text.Text)),
            ArrayValue array => CheckArray(array),
            ListValue list => new ListValue([.. list.Items.Select(Check)]),
            MapValue map => CheckMap(map),
            TableValue table => new TableValue(table.Rows, [.. table.Columns.Select(CheckColumn)]),
            null when TakesAnyNumbers => null,
            _ => throw new FormatException("a value is missing; leave the argument out to get its default"),
        };

    private MapValue CheckMap(MapValue map)
    {
        var passed = new MapValue();
        foreach (var (key, value) in map.Items)
        {
            CheckLabel(key);
            passed.Items[key] = Check(value);
        }

        return passed;
    }

    private ArrayValue CheckArray(ArrayValue array)
    {
        Array.ForEach(array.Labels, CheckLabels);
        switch (array.Elements)
        {
            case string?[] texts:
                return new ArrayValue(Array.ConvertAll(texts, CheckText), array.Dimensions, array.Labels);
            case double[] floats:
                CheckNumbers(floats);
                break;
            case long[] integers:
                CheckNumbers(integers.Select(integer => (double)integer));
                break;
            default:
                CheckNumbers(((bool[])array.Elements).Select(flag => flag ? 1.0 : 0.0));
                break;
        }

        return array;
    }

    private ValueColumn CheckColumn(ValueColumn column)
    {
        CheckLabel(column.Name);
        if (column.Kind != ColumnKind.Category)
        {
            CheckNumbers(column.Numbers);
        }
        else if (column.Numbers.Any(double.IsNaN))
        {
            throw new FormatException("a text is missing");
        }

        return column with
        {
            Texts = Array.ConvertAll(column.Texts, CheckText),
            Levels = Array.ConvertAll(column.Levels, CheckText),
        };
    }

    private void CheckNumbers(IEnumerable<double> numbers)
    {
        if (TakesAnyNumbers)
        {
            return;
        }

        foreach (double number in numbers)
        {
            if (!Allows(number))
            {
                throw new FormatException($"it has the number {number.ToString("R", CultureInfo.InvariantCulture)}");
            }
        }
    }

    private bool Allows(double number)
    {
        if (rule.Kind != ParameterKind.Numbers)
        {
            return rule.Values?.Contains(number) == true;
        }

        // NaN fails each bound.
        return (rule.Min is null || number >= rule.Min) && (rule.Max is null || number <= rule.Max);
    }

    private string CheckText(string? text)
    {
        if (text is null)
        {
            throw new FormatException("a text is missing");
        }

        if (rule.Kind == ParameterKind.Formula)
        {
            return CheckedFormula.Render(text, names);
        }

        if (Allows(text))
        {
            return text;
        }

        throw new FormatException(
            rule.Kind switch
            {
                ParameterKind.Numbers => $"it has the text '{text}', and a job with declarations takes texts only where they are declared",
                ParameterKind.Column => names.WhyNoColumn(text),
                not ParameterKind.Choice when !names.IsPlain(text) => $"'{text}' is not plain; {PlainNames.Rule}",
                _ => $"'{text}' is not among them",
            }
        );
    }

    private bool Allows(string text) =>
        rule.Kind switch
        {
            ParameterKind.Choice => _choices.Contains(text),
            ParameterKind.Column => names.IsColumn(text),
            ParameterKind.Category => names.IsCategory(text),
            ParameterKind.Name => names.IsPlain(text) && _pattern!.IsMatch(text),
            _ => false,
        };

    private void CheckLabels(ArrayValue? labels) => Array.ForEach(labels?.Elements as string?[] ?? [], CheckLabel);

    private void CheckLabel(string? label)
    {
        if (label is null || !(names.IsColumn(label) || names.IsCategory(label) || Allows(label)))
        {
            throw new FormatException(
                $"the label or key '{label}' is no plain name of a column or a category; send the values without labels, as R's unname() "
                    + "and pandas' to_numpy() give them"
            );
        }
    }
}
