// A ledger uses the same aggregation rules as training does for individual updates.
global using LedgerRule = DemoFl.Learning.AggregationRule;
global using RuleKind = DemoFl.Learning.RuleKind;
