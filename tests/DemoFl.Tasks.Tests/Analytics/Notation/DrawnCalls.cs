namespace DemoFl.Analytics.Tests.Notation;

/// <summary>Draws derivations and formulas on the <see cref="NotationTable"/>.</summary>
internal sealed class DrawnCalls(DrawnArguments draw)
{
    private const string Cut = "cut x breaks labels include.lowest right";
    private const string Factor = "factor x levels labels";
    private const string Surv = "Surv time time2 event type";

    public string Derivation()
    {
        int depth = 1 + draw.Next(2);
        Func<int, string>[] kinds = [Number, Number, Condition, Category, Category];
        return draw.Next(25) == 0 ? Unsupported() : draw.OneOf(kinds)(depth);
    }

    /// <summary>A linear or Cox model, whose terms read different columns so that none is collinear.</summary>
    public string Formula()
    {
        string outcome = draw.Next(2) == 0 ? Survival() : draw.OneOf("time", "base");
        string first = OfX();
        string second = OfCategories();
        string terms = draw.Next(5) == 0 ? $"{first} * I(no > 1) + {second}" : $"{first} + {second}";
        return $"{outcome} ~ {terms}{(draw.Next(4) == 0 ? $" + {draw.Call("offset object", "start / 9")}" : "")}";
    }

    private string Survival() =>
        draw.Next(8) switch
        {
            < 3 => draw.Call(Surv, "time", null, draw.OneOf("event", "event == 1", "!event"), draw.Maybe("'right'")),
            3 => draw.Call(Surv, "time", "event", null, null),
            < 7 => draw.Call(Surv, "start", "time", "event", draw.Maybe("'counting'")),
            _ => draw.Refused(draw.Call(Surv, "time", null, "event", "'left'"), "right-censored"),
        };

    private string OfX() =>
        draw.Next(12) switch
        {
            0 => draw.Call("log x base", "x + 3", draw.Maybe("2", "10", "1.5")),
            1 => draw.Call("I x", "x^2"),
            2 => $"poly(x, {draw.OneOf("2", "3", "degree = 2")}, raw = {draw.OneOf("TRUE", "T")})",
            3 => draw.Call("ns x df knots intercept Boundary.knots", "x", null, draw.OneOf("1", "c(0, 2)"), null, "c(-2, 4)"),
            4 => draw.Call("scale x center scale", "x", "1", draw.OneOf("2", "FALSE")),
            5 => draw.Call(Cut, "x", "c(-2, 0, 2, 4)", draw.Maybe("c('l', 'm', 'h')"), "TRUE", draw.Maybe("FALSE")),
            6 => $"{draw.OneOf("pmin", "pmax")}(x, 1)",
            7 => draw.Call("ifelse test yes no", "x > 1", "'Raised'", "'normal'"),
            8 => draw.Call("round x digits", "x", draw.Maybe("1")),
            9 => draw.Call("scale x", "x"),
            10 => draw.Refused(draw.OneOf("poly(x, 2)", "ns(x, df = 3)", "ns(x, 3)", "cut(x, 3)", "I(x - mean(x))"), "pooled data"),
            _ => draw.Call("between x left right", "x", "0", "2"),
        };

    private string OfCategories() =>
        draw.Next(9) switch
        {
            0 => draw.Call("relevel x ref", "arm", draw.OneOf("'a'", "'c'", "1", "2", "3")),
            1 => draw.Call("relevel x ref", draw.Call("factor x", "n"), draw.OneOf("'2'", "1", "2", "3")),
            2 => draw.Call("relevel x ref", "factor(code)", draw.OneOf("'4'", "2", "3")),
            3 => draw.Call(Factor, "n", "c(2, 0, 1)", draw.Maybe("c('two', 'none', 'one')", "c('some', 'none', 'some')")),
            4 => draw.Call("I x", "stage >= 'middle'"),
            5 => draw.Call(Factor, "word", "c('west', 'north', 'South')", null),
            6 => draw.Call("factor x", draw.Call("year x", "day")),
            7 => $"yes + strata({draw.OneOf("arm", "arm = arm", "group = arm")})",
            _ => draw.Call("as.numeric x", draw.OneOf("factor(test)", "stage", "as.character(code)")),
        };

    private string Number(int depth) =>
        draw.Next(depth <= 0 ? 1 : 18) switch
        {
            0 => draw.OneOf("x", "yes", "no", "n"),
            1 => draw.Call("log x base", $"abs({Number(depth - 1)}) + 1", draw.Maybe("2", "10", "base")),
            2 => draw.Call($"{draw.OneOf("floor", "ceiling", "trunc", "sign", "abs", "as.integer", "I")} x", Number(depth - 1)),
            3 => draw.Call(
                "round x digits",
                draw.OneOf(Number(0), $"{Number(0)} * 10", $"{Number(0)} / 7"),
                draw.Maybe("0", "1", "2", "-1")
            ),
            4 or 5 => Extreme(depth),
            6 or 7 => draw.Call("ifelse test yes no", Condition(depth - 1), Number(depth - 1), draw.OneOf(Number(0), "NA", "1L")),
            8 => draw.Call("if_else condition true false missing", Condition(depth - 1), "x", "no", draw.Maybe("yes", "0")),
            9 => $"case_when({Condition(depth - 1)} ~ x, {Condition(0)} ~ {draw.OneOf("2", "NA_real_")}{draw.Maybe(", TRUE ~ no")})",
            10 => draw.OneOf($"coalesce(x, no{draw.Maybe(", 0")})", draw.Call("na_if x y", "n", "2")),
            11 => draw.Call("replace x list values", Number(0), Condition(depth - 1), draw.OneOf("NA", "0")),
            12 => draw.Call($"{draw.OneOf("year", "month", "as.numeric")} x", draw.OneOf("day", "left + 30")),
            13 => $"as.numeric({draw.Call("difftime time1 time2 tz units", "left", "day", null, draw.OneOf("'days'", "'weeks'"))})",
            14 => $"({Number(0)} {draw.OneOf("%%", "%/%")} {draw.OneOf("2", "0.5", "-1.5", "base")})",
            15 => draw.Call(Cut, Number(depth - 1), Breaks(), "FALSE", draw.Maybe("TRUE"), draw.Maybe("FALSE")),
            16 => draw.Call("rowSums x na.rm", $"cbind({Condition(0)}, b = {Number(depth - 1)}, no)", Flag()),
            _ => $"as.numeric({draw.OneOf("stage", "arm", "factor(test)", "as.character(code)", "format(day, '%Y')", "cut(x, -1:2)")})",
        };

    private string Extreme(int depth)
    {
        List<string> arguments = [Number(depth - 1), draw.OneOf("1", "no", "cap = no"), .. draw.OneOf<string[]>([], ["yes"], ["0", "n"])];
        if (arguments.Contains("cap = no"))
        {
            draw.Refused("", "argument");
        }

        if (draw.Maybe("na.rm = TRUE", "na.rm = T", "na.rm = FALSE") is { } option)
        {
            arguments.Insert(draw.Next(arguments.Count + 1), option);
        }

        return $"{draw.OneOf("pmin", "pmax", "base::pmax")}({string.Join(", ", arguments)})";
    }

    private string Condition(int depth) =>
        draw.Next(depth <= 0 ? 3 : 14) switch
        {
            0 => draw.OneOf("test", "event", "x > 1", "arm == 'a'"),
            1 => $"stage {Order()} '{draw.OneOf("early", "middle", "late")}'",
            2 => draw.OneOf($"'middle' {Order()} stage", "n %in% seq(0, 4, by = 2)", "word %in% c(first = 'north', 'west')"),
            3 => draw.Call("between x left right", Number(depth - 1), "0", draw.OneOf("1", "2.5")),
            4 => draw.Call("is.na x", draw.OneOf(Number(0), "arm")),
            5 => draw.Call("xor x y", Condition(0), Condition(0)),
            6 => $"complete.cases(x, {draw.OneOf("arm", "day, no")})",
            7 => $"ordered(n, levels = c(2, 0, 1), labels = c('l', 'm', 'h')) {Order()} 'm'",
            8 => $"cut(x, c(-3, 0, 2, 5), labels = c('l', 'm', 'h'), ordered_result = TRUE) {Order()} 'm'",
            9 => $"{Texts(0)} == '<5'",
            10 => draw.Call("grepl pattern x ignore.case perl", Pattern(), "word", null, null),
            11 => draw.Call($"{draw.OneOf("str_detect", "str_starts")} string pattern", "word", Pattern()),
            12 => draw.OneOf(draw.Call("startsWith x prefix", "word", "'So'"), draw.Call("endsWith x suffix", "word", "'th'")),
            _ => $"{Number(depth - 1)} {Order()} 1",
        };

    private string Category(int depth) =>
        draw.Next(14) switch
        {
            0 or 1 => draw.Call(
                Cut,
                Number(depth - 1),
                Breaks(),
                draw.Maybe("c('l', 'm', 'h')", "c(7, 8, 9)", "paste0('Q', 1:3)"),
                Flag(),
                Flag()
            ),
            2 => draw.Call(Factor, "n", draw.OneOf("0:2", "c(2, 0, 1)", "c('0', '2', '5')"), draw.Maybe("c('l', 'm', 'h')", "c(1, 0, 1)")),
            3 => draw.Call(Factor, draw.OneOf("arm", "as.character(arm)"), "c('c', 'a')", draw.Maybe("c('C', 'A')")),
            4 => draw.Call(Factor, Condition(depth - 1), draw.OneOf("c(TRUE, FALSE)", "c(F, T)"), "c('one', 'other')"),
            5 => draw.Call(Factor, draw.OneOf("word", "code"), null, "c('l', 'm', 'h')"),
            6 => draw.Call("relevel x ref", "arm", draw.OneOf("'a'", "'c'", "2", "3L")),
            7 => draw.OneOf(draw.Call("addNA x", draw.OneOf("arm", "n", "test")), "factor(arm, exclude = NULL)"),
            8 => draw.Call("fct_explicit_na f na_level", "arm", draw.Maybe("'unknown'", "'a'")),
            9 => draw.OneOf("interaction(arm, test)", "interaction(n, stage, sep = '/')", "fct_relevel(arm, 'c', 'a')"),
            10 => draw.Call("factor x", draw.OneOf("ifelse(test, 1, 0)", "test + event", "pmin(n, 1)", "year(day)")),
            11 => draw.OneOf("fct_recode(stage, T1 = 'early', 'T 3' = 'late')", "fct_collapse(arm, outer = c('c', 'b'))"),
            _ => Texts(depth),
        };

    private string Texts(int depth) =>
        draw.Next(depth <= 0 ? 1 : 7) switch
        {
            0 => draw.Call("ifelse test yes no", Condition(0), "'<5'", Label()),
            1 => draw.Call("ifelse test yes no", Condition(depth - 1), Label(), draw.OneOf("NA", "word", "as.character(arm)")),
            2 => draw.Call("ifelse test yes no", Condition(0), Texts(depth - 1), Label()),
            3 => $"case_when({Condition(0)} ~ {Label()}, {Condition(depth - 1)} ~ {Label()}{draw.Maybe(", TRUE ~ word", ", T ~ 'z'")})",
            4 => draw.Call(draw.OneOf("substr x start stop", "str_sub string start end"), "word", draw.OneOf("1", "4"), "5"),
            // R's result is a text only if some row takes one, so this condition is not drawn.
            5 => draw.Call("ifelse test yes no", "test", Label(), "0"),
            _ => $"coalesce(word, {Label()})",
        };

    private string Unsupported()
    {
        (string Text, string Cause)[] all =
        [
            ("x > median(x, na.rm = TRUE)", "pooled data"),
            ("cut(x, quantile(x, na.rm = TRUE))", "pooled data"),
            ("cut(x, breaks = 4)", "pooled data"),
            ("ntile(x, 4)", "pooled data"),
            ("max(x, no)", "pmax"),
            ("factor(n, labels = c('l', 'm', 'h'))", "pooled data"),
            ("as.numeric(factor(n))", "pooled data"),
            ("as.numeric(code)", "as.character"),
            ("arm > 'a'", "no order"),
            ("x == NA", "is.na"),
            ("grepl('o+', word)", "%in%"),
            ("grepl('^x', word)", "matches none"),
            ("gsub('o', '', word)", "%in%"),
            ("if (test) 1 else 0", "ifelse"),
            ("difftime(left, day)", "units"),
            ("ifelse(test, x)", "argument"),
        ];
        var (text, cause) = draw.OneOf(all);
        return draw.Refused(text, cause);
    }

    private string Pattern() => draw.OneOf("'^n'", "'.o'", "'w|th$'", "'^(s|w)e'", "'[A-Z]'", "'[^n]'", @"'north|\\.|\\d'");

    private string Order() => draw.OneOf("<", "<=", ">", ">=");

    private string? Flag() => draw.Maybe("TRUE", "FALSE", "T", "F");

    private string Label() => draw.OneOf("'low'", "'High'", "'>=65'", "'50-64'", "'high'", "\"n/a\"", "'élevé'", "'10'", "'2'");

    private string Breaks() =>
        draw.OneOf("c(-2, 0, 1.5, 4)", "c(-Inf, 0, 1, Inf)", "seq(-2, 4, 2)", "0:3", "c(4, seq(-2, 1, length.out = 3))");
}
