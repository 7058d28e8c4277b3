namespace DemoFl.Tables.Expressions;

/// <summary><c>cut</c> as in R and pandas: intervals are closed on the right by default, and a value outside them is missing.</summary>
internal static class Intervals
{
    public static RowExpression Cut(ExpressionScope scope, Syntax call)
    {
        var arguments = Signature.Of("cut")!.Match(WithOneListOfEdges(call));
        var x = scope.Bind(arguments["x"]).RequireNumber();
        double[] edges = EdgesOf(scope, arguments);
        bool isRightClosed = scope.Flag(arguments.Find("right"), preset: true);
        bool includesEnd = scope.Flag(arguments.Find("include.lowest"), preset: false);
        int count = edges.Length - 1;

        var labels = arguments.Find("labels");
        if (labels is { Kind: SyntaxKind.Name } && !scope.Flag(labels, preset: true))
        {
            var number = ExpressionOperators.Map(FieldType.Integer, x, value => 1 + IntervalOf(value));
            return number with { Range = new NumberRange(1, count) };
        }

        var intervals = ExpressionOperators.Map(FieldType.Category, x, IntervalOf) with
        {
            Levels = [.. Enumerable.Range(0, count).Select(LabelOf)],
            Origin = LevelOrigin.Labels,
            IsOrdered = true,
        };
        return labels is null ? intervals : FactorLevels.Labelled(intervals, ConstantList.LabelsOf(scope, labels), call);

        double IntervalOf(double value)
        {
            int found = x.Column is null ? Array.BinarySearch(edges, value) : Rounding.Search(edges, value);
            int interval = ~found - 1;
            if (found >= 0)
            {
                interval = isRightClosed ? found - 1 : found;
                interval = includesEnd ? Math.Clamp(interval, 0, count - 1) : interval;
            }

            return interval >= 0 && interval < count ? interval : double.NaN;
        }

        string LabelOf(int interval)
        {
            char opening = !isRightClosed || (includesEnd && interval == 0) ? '[' : '(';
            char closing = isRightClosed || (includesEnd && interval == count - 1) ? ']' : ')';
            return $"{opening}{ConstantList.TextOf(edges[interval])}, {ConstantList.TextOf(edges[interval + 1])}{closing}";
        }
    }

    /// <summary>
    /// Edges may be separate arguments, as in <c>cut(age, 0, 50, 99)</c>. R's labels and options never reach a node without their names.
    /// </summary>
    private static Syntax WithOneListOfEdges(Syntax call)
    {
        var others = call.Operands[1..].ToLookup(operand => operand.Kind != SyntaxKind.Argument || operand.Value == "breaks");
        Syntax[] edges = [.. others[true].Select(operand => operand.Argument("breaks") ?? operand)];
        if (edges.Length <= 1)
        {
            return call;
        }

        var list = Syntax.Call("c", edges);
        return call with { Operands = [call.Operands[0], list, .. others[false]] };
    }

    private static double[] EdgesOf(ExpressionScope scope, MatchedArguments arguments)
    {
        const string Example = "cut(age, c(0, 50, 65, Inf))";
        double[] edges = [.. ConstantList.NumbersOf(scope, arguments["breaks"]).Order()];
        if (edges.Length == 1)
        {
            throw arguments.Error($"a number of intervals needs the range of the pooled data; list the edges, as in {Example}");
        }

        if (edges.Length is < 3 or > ExpressionFunctions.MaxIntervals + 1 || edges.Distinct().Count() < edges.Length)
        {
            throw arguments.Error($"cut needs 3 to {ExpressionFunctions.MaxIntervals + 1} different edges, as in {Example}");
        }

        return edges;
    }
}
