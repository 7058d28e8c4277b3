using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about holding, applying and exporting a model.</summary>
internal static class ModelCodes
{
    public static readonly DiagnosticCode CellsOutsideSchema = new(
        "cells-outside-schema",
        Analyst,
        "Cells do not fit the model's schema, but the model has a rule for them: a number beyond the bounds is used as it is, a rare value "
            + "follows `rareAs`, and a prediction does not need the target.",
        "Correct the cells, and blank those that stand for a missing value."
    );

    public static readonly DiagnosticCode RowsOutsideFilter = new(
        "rows-outside-filter",
        Analyst,
        "Some rows fail the model's filter. An evaluation leaves them out, and their predictions may be far off.",
        "Apply the model only to rows that pass its filter."
    );

    public static readonly DiagnosticCode RowsWithoutTarget = new(
        "rows-without-target",
        Analyst,
        "An evaluation leaves out the rows that have no value of the target.",
        "Fill in the target, or remove those rows."
    );

    public static readonly DiagnosticCode RowsWithoutInputs = new(
        "rows-without-inputs",
        Analyst,
        "Some rows have no value that the model uses, and get a prediction all the same.",
        "Remove empty rows, or disregard their predictions."
    );

    public static readonly DiagnosticCode PredictionUndefined = new(
        "prediction-undefined",
        Analyst,
        "A fitted formula has no prediction for a row, because a value is missing or undefined, or its category had no rows in the fit.",
        "Complete those rows, or remove them."
    );

    public static readonly DiagnosticCode LinearPredictorOnly = new(
        "linear-predictor-only",
        Analyst,
        "The intercepts of a stratified model stay at the sites, so it gives only the linear predictor without them.",
        "Fit the model without strata to predict the outcome itself."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode PredictionShifted = new(
        "prediction-shifted",
        Analyst,
        "In R, `predict` adds a Cox model's offset as it is, because the mean offset stays at the sites.",
        "Use only differences between rows."
    );

    public static readonly DiagnosticCode CoefficientUndefined = new(
        "coefficient-undefined",
        Analyst,
        "In R, `predict` counts an undefined coefficient as 0, which can mislead for a combination of categories that the fit lacks.",
        "Leave out the interaction, or merge categories."
    );

    public static readonly DiagnosticCode TestSplitAssumed = new(
        "test-split-assumed",
        Analyst,
        "Only the table's test split is used, because its path begins with `csv:`.",
        "Give the path without `csv:` to use every row."
    );

    public static readonly DiagnosticCode SplitChosen = new(
        "split-chosen",
        Analyst,
        "Only the rows of the split that `--split` names are used.",
        "Give a plain path without `--split` to use every row."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode OptionUnusedByTrees = new(
        "option-unused-by-trees",
        Analyst,
        "`--split` and `--model` do not apply to boosted trees. Every row is used.",
        "Leave the option out."
    );

    public static readonly DiagnosticCode ScratchInMemory = new(
        "scratch-in-memory",
        Operator,
        "Large models stay in memory, because the scratch folder is a tmpfs, or none is writable and has room.",
        "Set `TMPDIR` (`TMP` on Windows) to a folder on a local disk with room."
    );
}
