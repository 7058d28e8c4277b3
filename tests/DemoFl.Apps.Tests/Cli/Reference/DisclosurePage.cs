using DemoFl.Rounds;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the page "Who learns what" from the declarations that nodes enforce.</summary>
internal static class DisclosurePage
{
    private const string Introduction = """
        # Who learns what

        Before you allow a task, look up here what it reveals about your data, and to whom. `demofl node policy explain TASK` prints a
        short form. Under secure aggregation, which is the default, the server sees only sums over all parties of a round. A sum can still
        say something about a person, and how much depends on the task:

        | You allow | The server sees | A single person is protected by |
        |---|---|---|
        | training | the summed model updates and metrics | nothing but the size of the sum |
        | queries at level `strict` | exact totals of groups | a minimum group size, and your approval of queries that could expose rows |
        | queries at level `audited` | exact totals, also of small groups | a minimum group size in results, and a log of all queries |
        | a study plan | as much as at `audited` | your review of the whole plan |
        | boosted trees, or a histogram without a level | exact sums in every bin | nothing, if they are alone in a bin |
        | code on a [data service](../guides/data-services.md) | the code's results | your review of the code, and the account's rights |
        | a job with an epsilon, which is level `dp` | noisy sums | differential privacy, within your privacy budget |

        The server also sees who takes part, who refuses, and how long each takes. In a plan or a project, it sees how many sites have
        rows in each compared group. Without a server, the coordinating institution has that role. Your
        [policy](../operate/data-owners.md#write-a-policy) sets the tasks and [levels](../concepts/protection-levels.md) that you accept.
        The [threat model](../concepts/threat-model.md) has the assumptions and the known gaps.

        ## Who can read your own answer

        | The job's `layout` | Your answer is exposed to |
        |---|---|
        | `masked`, the default | the server together with all leaders, or with all other parties |
        | `rotating` | all leaders together, or the server together with all other parties |
        | `coopetitive` | all three leaders together; two of them can read every sum |
        | `plain`, only if you allow it | **the server alone**, which learns of each party what this page lists for their sum |

        A job with an epsilon is `masked` or `rotating`. Its noise hides your answer from the server and the other parties, but not from a
        coalition above that has all leaders. Ledgers and markets have their own rules, at the end of this page.

        ## How to read the entries

        - Unless an entry says otherwise, other parties learn at most as much as the server, and one leader no more than a party.
        - Training on a table also includes its preparation, imputation and evaluation, which have their own entries.
        - A **cell** is a group of rows that a result reports on. **m** is its minimum size, `--min-rows`, which is 10 by default.
        - **X'X** and **X'WX** are the sums of products of each pair of a model's columns, without and with weights.

        """;

    public static string Write()
    {
        var sections = Declarations.All.GroupBy(declared => declared.Title).Select(Section);
        return Introduction + string.Concat(sections) + GeneratedPage.Footer;
    }

    private static string Section(IGrouping<string, Declaration> task)
    {
        var entries = task.OrderBy(declared => declared.Protection == Protection.WithoutLevel).Select(Entry);
        return $"\n## {task.Key}\n{string.Concat(entries)}";
    }

    private static string Entry(Declaration declared) => GeneratedPage.Table([LevelOf(declared.Protection), ""], RowsOf(declared));

    private static string LevelOf(Protection protection) =>
        protection switch
        {
            Protection.Training => "Without a level",
            Protection.ByName => "If you allow it by name",
            Protection.WithoutLevel => "Without a level",
            Protection.Approved => "If you approve it",
            _ => $"At level `{protection.ToString().ToLowerInvariant()}`",
        };

    private static IEnumerable<string[]> RowsOf(Declaration declared)
    {
        (string Label, string? Text)[] rows =
        [
            ("The server learns", declared.Server),
            ("Other parties learn", declared.Parties),
            ("One leader learns", declared.Leader),
            ("The result reveals", declared.Result),
            ("Collusion that exposes a party", declared.OwnLayout?.Collusion),
            ("**Risk**", declared.Caveat),
        ];
        return rows.Where(row => row.Text is not null).Select(row => new[] { row.Label, row.Text! });
    }
}
