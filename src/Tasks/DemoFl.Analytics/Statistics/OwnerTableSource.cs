using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>The source of a party's dataset. Immutable.</summary>
/// <param name="Path">The data file. The owner's disclosure log is stored next to it.</param>
/// <param name="Open">Opens it for these fields of a schema.</param>
internal sealed record OwnerTableSource(string Path, Func<TableSchema, IReadOnlyList<int>, SchemaRows> Open)
{
    /// <summary>The number of in-process parties that share the file's rows round-robin.</summary>
    public int Parts { get; init; } = 1;

    /// <summary>This party's zero-based shard index.</summary>
    public int Part { get; init; }

    /// <summary>Opens the file for a histogram's schema, which lacks the mapping's other fields; null if it has no mapping.</summary>
    internal Func<TableSchema, SchemaRows>? OpenByName { get; init; }

    /// <summary>Whether trees may read it with this row filter, or with none for null.</summary>
    internal Func<string?, bool> AdmitsFilter { get; init; } = _ => true;

    /// <summary>Whether the owner has accepted that the job's rows are nearly those of an earlier model. It may ask her.</summary>
    internal Func<bool> AcceptsCloseRows { get; init; } = () => false;

    /// <summary>Decides on the job's asks, and knows its author and its project.</summary>
    internal Gate Gate { get; init; } = Gate.Silent;

    /// <inheritdoc cref="Gate.Author"/>
    internal string Author => Gate.Author;

    /// <inheritdoc cref="Gate.Project"/>
    internal ProjectGrant? Project => Gate.Project;

    /// <summary>Whether the job goes on without a site that is too small, which therefore declines its dry run.</summary>
    internal bool MaySettle { get; init; }

    /// <summary>Throws if a plan now reveals more than was approved. An answer is logged only if no other was since this call.</summary>
    internal Action? RecheckPlan { get; init; }

    /// <summary>False if one user owns all parties' data, so that queries are neither logged nor restricted by earlier ones.</summary>
    internal bool KeepsBook { get; init; } = true;

    /// <summary>Whether the owner accepts level audited, and so is not asked to approve what a question at strict reveals.</summary>
    internal bool IsAudited { get; init; }

    /// <summary>Whether a question that would expose rows needs the owner's approval.</summary>
    internal bool AsksOwner => KeepsBook && (!IsAudited || Project is not null);

    /// <summary>Whether the owner has started the job, as an institution does, and has thereby approved its filter.</summary>
    internal bool IsOwnJob { get; init; }

    /// <summary>The roster's name for a party's id, or null.</summary>
    internal Func<string, string?> NameOfSite { get; init; } = _ => null;

    /// <summary>Whether an earlier answer may belong to a private job, whose sites a refusal must not name.</summary>
    internal Func<bool> HasPrivateJobs { get; init; } = () => false;

    /// <summary>Shows the owner a line that never leaves the site.</summary>
    internal Action<string> Tell { get; init; } = _ => { };

    /// <summary>The owner's statement of which column identifies a person, read afresh.</summary>
    internal PersonChoice Person
    {
        get
        {
            string? book = KeepsBook && System.IO.Path.Exists(Path) ? Book : null;
            var choice = PersonFile.Read(Path, book);
            return choice.IsDecided || book is null ? choice : choice with { Ask = persons => PersonRequest.Submit(Gate, Place, persons) };
        }
    }

    /// <summary>The node's name for data that has no path; otherwise null.</summary>
    internal string? PlaceName { get; init; }

    /// <summary>The place of the owner's decisions about this dataset.</summary>
    internal ConsentPlace Place => ConsentPlace.OfDataset(PlaceName ?? System.IO.Path.GetFullPath(Path), Book);

    /// <summary>The party's earlier draws of held-out rows; null without a state folder.</summary>
    internal DrawLog? Draws { get; init; }

    /// <summary>Asks the gate in a round.</summary>
    internal DatasetConsent Consent => new(this);

    /// <summary>The path of the disclosure log for this dataset or shard.</summary>
    public string Book => FindBook?.Invoke() ?? BookOf(Path, Parts, Part);

    /// <summary>Locates a log that may lie elsewhere because the data is read-only.</summary>
    internal Func<string>? FindBook { get; init; }

    /// <summary>A dataset of which only the disclosure log and the requests beside it are used.</summary>
    internal static OwnerTableSource WithoutRows(string book) =>
        new(book, (_, _) => throw new InvalidOperationException("This dataset has no rows to read.")) { FindBook = () => book };

    /// <summary>The path of the disclosure log for a file or one of its shards.</summary>
    public static string BookOf(string path, int parts, int part) => Links.TargetOf(path) + BookSuffix(parts, part);

    internal static string BookSuffix(int parts, int part) => parts == 1 ? ".book" : $".{part + 1}-of-{parts}.book";
}
