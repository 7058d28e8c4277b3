namespace DemoFl.Tables.Expressions;

/// <summary>The reason why a common part of R cannot be used, with the spelling to use instead.</summary>
internal static class UnsupportedNotation
{
    private const string Pooled = "needs the pooled data, and an expression sees one row";
    private const string Spline = "ns(age, knots = c(50, 65), Boundary.knots = c(30, 85))";

    private static readonly (string Functions, string Problem)[] OverAllRows =
    [
        ("mean sd var weighted.mean", $"{Pooled}; ask Table 1 for the value and write the number, or use scale(x) in a formula"),
        ("median quantile IQR mad", $"{Pooled}; ask Table 1 for the value, and write the number"),
        ("min max range", $"{Pooled}; within a row, use pmin(a, b) or pmax(a, b)"),
        ("sum rowMeans", $"{Pooled}; within a row, write a + b"),
        ("any all", $"{Pooled}; within a row, write a | b or a & b"),
        ("ntile cut_number cut_interval cut2 qcut", $"{Pooled}; ask Table 1 for the quantiles, and write cut(x, c(-Inf, 1, 5, Inf))"),
        ("rank percent_rank lag lead cumsum ave duplicated length unique table", $"{Pooled}; use a site function instead"),
        ("fct_lump fct_lump_n fct_lump_min fct_infreq fct_reorder reorder", $"{Pooled}; list the categories in factor(x, levels = c(...))"),
    ];

    private static readonly (string Functions, string Problem)[] WithinOneRow =
    [
        ("bs rcs pspline s cr nsk lspline", $"is not supported; the only spline is a natural one with stated knots, as in {Spline}"),
        ("grep sub gsub str_ends str_extract str_replace", "is not supported; use grepl or substr, or list the categories with %in%"),
        ("tolower toupper trimws nchar", "works on text, and the schema has already made categories of it; name those instead"),
        ("paste paste0", "works on text; combine categories with interaction(a, b)"),
        ("recode recode_factor case_match switch fcase", "is not supported; write case_when(x == \"a\" ~ \"b\", ...)"),
        ("fct_rev rev levels", "is not supported; list the categories in factor(x, levels = c(...))"),
        ("findInterval cut_width", "is not supported; write cut(x, c(-Inf, 1, 5, Inf), labels = FALSE, right = FALSE)"),
        ("isTRUE isFALSE", "tests one value in R, and not each row; write x %in% TRUE"),
        ("as.logical", "is not supported; write a comparison, such as x != 0"),
        ("is.nan is.finite is.null", "is not supported; every undefined or infinite value is missing, so write is.na(x)"),
        ("interval time_length years months days", "is not supported; a difference of dates is in days, so write (a - b) / 365.25"),
        ("cbind", "makes a matrix, which only the outcome of a binomial regression can be; otherwise give each trial a row"),
        ("c seq", "makes a list, which only %in% and arguments such as breaks and levels take; compare with %in%, and not with =="),
        ("scale", "must be a whole variable of a formula; inside an expression, write the numbers, as in scale(age, 60, 10)"),
        ("ns poly offset strata cluster Surv C", "must be a whole variable of a formula, and cannot be part of an expression"),
        ("frailty", "is not supported; a Cox model has no random terms, but takes cluster(x)"),
        ("tt", "is a term of a Cox model's formula, and takes one variable; list the ends of its periods in the key periods"),
    ];

    public static string OfFunction(string function)
    {
        foreach (var (functions, problem) in OverAllRows.Concat(WithinOneRow))
        {
            if (functions.Split(' ').Contains(function))
            {
                return $"{function}() {problem}";
            }
        }

        return $"the function '{function}' is not supported; known functions include log, exp, sqrt, round, pmin, pmax, is.na, ifelse, "
            + "case_when, between, cut, factor and year";
    }

    /// <summary>Null unless the name begins a statement of R.</summary>
    public static string? OfStatement(string name) =>
        name switch
        {
            "if" => "'if' tests one value in R, and not each row; write ifelse(condition, a, b)",
            "function" or "for" or "while" => $"'{name}' is code, which an expression cannot have; use a site function instead",
            _ => null,
        };

    /// <summary>Null unless a symbol at which the parser has stopped has a known cause.</summary>
    public static string? OfSymbol(string symbol) =>
        symbol switch
        {
            "$" => "write a column's name alone, without a data frame and '$'",
            "[" => "indexing with '[' is not supported; choose a value with case_when or replace, and rows with the key where",
            "%>%" or "|>" => "a pipe is not supported; nest the calls",
            ['%', .., '%'] => $"the operator {symbol} is not supported; those with percent signs are %in%, %% and %/%",
            _ => null,
        };
}
