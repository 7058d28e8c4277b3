namespace DemoFl.Diagnostics;

/// <summary>The names of warnings that became refusals or right results. An ignore list may still have them, to no effect.</summary>
internal static class RetiredCodes
{
    public static IReadOnlyList<string> Names { get; } =
    [
        "adapter-incomplete",
        "basis-by-site",
        "best-by-direction",
        "buffers-undeclared",
        "class-numbers-ambiguous",
        "columns-by-position",
        "depends-on-calls",
        "estimator-differs",
        "factor-order-differs",
        "feature-rounded",
        "feature-units-differ",
        "held-out-ignores-persons",
        "held-out-rows-changed",
        "held-out-rows-seen",
        "local-tensors-mismatch",
        "mapping-bypassed",
        "mapping-needs-schema",
        "mapping-not-copied",
        "mapping-omitted",
        "missing-marker-ambiguous",
        "never-equal",
        "not-a-sum",
        "opacus-optimizer-missing",
        "order-by-site",
        "rank-examples-ambiguous",
        "reference-changed",
        "scales-clipped",
        "selection-ignores-evaluate",
        "site-column-ignored",
        "start-columns-unnamed",
        "strategy-moves-buffers",
        "strategy-state-lost",
        "synthetic-data-by-default",
        "table-lacks-classes",
        "target-rounded",
        "test-set-changed",
        "weights-not-robust",
    ];
}
