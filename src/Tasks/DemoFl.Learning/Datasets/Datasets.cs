using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>Data sets by specification. Thread-safe.</summary>
internal static class Datasets
{
    private const string TablePrefix = "csv:";

    /// <summary>
    /// Loads a data set with its training and test part:
    /// <list type="bullet">
    /// <item><c>generated[:key=value,...]</c>: made up, no files; keys classes=10, train=3000, test=1000, size=28, channels=1, modes=4,
    /// shift=2, noise=0.3, seed=1.</item>
    /// <item><c>mnist:DIR[,classes=10][,set=NAME]</c>: the four IDX files of MNIST or a relative; of several sets the one of that name.</item>
    /// <item><c>cifar10:DIR</c>: CIFAR-10's binary batches.</item>
    /// <item><c>[csv:]FILE[,label=last|NAME][,test=0.2][,seed=1][,classes=N|NAME/NAME...][,scale=standard|none][,header=yes|no][,decimal=point|comma][,encoding=NAME][,sheet=NAME][,mapping=FILE]</c>:
    /// a table; a random share of it is the test part. Columns are standardised by the training part's own mean and deviation, unless <c>scale=none</c>; where <c>scale</c> is
    /// not given, <see cref="Dataset.Unscaled"/> still has them as they are, for federations that standardise.</item>
    /// </list>
    /// </summary>
    /// <exception cref="FormatException">The specification is not one of these.</exception>
    /// <exception cref="InvalidDataException">A file is malformed; the message names it, the place, what was expected and what to
    /// do.</exception>
    /// <exception cref="FileNotFoundException">A file is missing.</exception>
    public static TrainTest Load(string spec) => Load(spec, DatasetLimits.None);

    /// <summary>Likewise, within limits.</summary>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static TrainTest Load(string spec, DatasetLimits limits)
    {
        var (kind, rest) = Canonical(spec).Split(':', 2) is [var head, var tail] ? (head, tail) : (spec, "");
        if (limits.Columns is not null && kind != "csv")
            throw new FormatException($"Cannot load the data set '{spec}': only some columns may be used, and only a table has columns.");
        return (kind, rest) switch
        {
            ("generated", _) => limits.Apply(Generate(new SpecOptions(spec, rest.Length == 0 ? [] : rest.Split(',')))),
            ("mnist", not "") => limits.Apply(Mnist(spec, rest)),
            ("cifar10", not "") => limits.Apply(Cifar10(spec, rest)),
            ("csv", not "") => Csv(spec, rest).Load(limits),
            _ => throw new FormatException(
                $"Cannot load the data set '{spec}': known are the path of a table, 'generated[:key=value,...]', "
                + "'mnist:DIR' and 'cifar10:DIR'."),
        };
    }

    /// <summary>Whether a specification names a table, whose columns a federation may agree on.</summary>
    public static bool IsTable(string spec) => Canonical(spec).Split(':', 2) is ["csv", { Length: > 0 }];

    /// <summary>The specification with <c>csv:</c> before a plain path. Stored jobs use this form.</summary>
    public static string Canonical(string spec)
    {
        // One letter before a colon is a Windows drive.
        var hasKind = spec.Split(':', 2) is [{ Length: > 1 } kind, _] && kind.All(char.IsAsciiLetterOrDigit);
        return hasKind || spec.Split(',')[0] is "" or "generated" or "mnist" or "cifar10" or "csv" ? spec : TablePrefix + spec;
    }

    /// <summary>Loads every labelled row of a table for evaluation, in file order and scaled like its test split.</summary>
    /// <param name="spec">A table's specification.</param>
    /// <param name="task">The model's columns and classes; null to use the table's own.</param>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static Dataset LoadUnsplit(string spec, TableTask? task)
    {
        var table = Table(spec);
        table.TestsAllRows = true;
        return (task is null ? table.Load(DatasetLimits.None) : table.Load(task, DatasetLimits.None)).Test;
    }

    /// <summary>The file or folder that a data set is in; null for one that is made up.</summary>
    /// <exception cref="FormatException">The specification is wrong.</exception>
    public static string? PlaceOf(string spec) =>
        IsTable(spec) ? Table(spec).Table.Path : spec.Split(':', 2) is ["mnist" or "cifar10", { Length: > 0 } rest] ? PathAndOptions(spec, rest).Path.TrimEnd('/', '\\') : null;

    /// <summary>Loads a table as its federation has agreed: columns by their names, mapped where the specification says <c>mapping=FILE</c>.</summary>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static TrainTest Load(string spec, TableTask task, DatasetLimits limits) => Table(spec).Load(task, limits);

    /// <summary>Looks at a table's heading alone, before a job says what is to be learned from it.</summary>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static void Check(string spec, DatasetLimits limits)
    {
        if (IsTable(spec)) Table(spec).Check(limits);
    }

    /// <inheritdoc cref="CsvSet.CheckPaths"/>
    internal static void CheckPaths(string spec)
    {
        if (IsTable(spec)) Table(spec).CheckPaths();
    }

    /// <summary>Opens a table's cells without a schema; null for other data.</summary>
    internal static Func<TableReader>? ReaderOf(string spec) => IsTable(spec) ? () => Table(spec).OpenCells() : null;

    /// <inheritdoc cref="CsvSet.ReadOutline"/>
    internal static TableOutline ReadOutline(string spec) => Table(spec).ReadOutline();

    /// <inheritdoc cref="CsvSet.MappingPath"/>
    internal static string? MappingPathOf(string spec) => Table(spec).MappingPath;

    /// <summary>Opens a table for a model that knows its columns.</summary>
    internal static SchemaRows OpenRows(string spec, TableTask task) => Table(spec).OpenRows(task);

    /// <inheritdoc cref="TableFailure.ReasonOf"/>
    internal static string? ReasonOf(Exception failure, bool isPrivate) => TableFailure.ReasonOf(failure, isPrivate);

    /// <inheritdoc cref="CsvSet.Copy"/>
    internal static (TableCopy Rows, TrainTest Labels)? Copy(string spec, bool keepsOrder) => Table(spec).Copy(keepsOrder);

    /// <inheritdoc cref="CsvSet.Split(TableTask, int, Persons)"/>
    internal static RowSplit SplitOf(string spec, TableTask task, int rows, Persons? identified) =>
        Table(spec).Split(task, rows, identified);

    /// <inheritdoc cref="CsvSet.PersonFor"/>
    internal static PersonChoice PersonFor(string spec, TableTask task) => Table(spec).PersonFor(task);

    /// <summary>
    /// Gives back what reading left behind, once all that is kept of a data set is what is needed: the rest would lie there as long as nothing asks for
    /// memory. Stops the process for some tens of milliseconds.
    /// </summary>
    public static void ReturnMemory() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

    private static TrainTest Generate(SpecOptions options)
    {
        var preset = new GeneratedSet();
        var set = new GeneratedSet
        {
            Classes = options.Integer("classes", preset.Classes, 2, 1_000),
            Train = options.Integer("train", preset.Train, 1, 10_000_000),
            Test = options.Integer("test", preset.Test, 1, 10_000_000),
            Size = options.Integer("size", preset.Size, 2, 1_024),
            Channels = options.Integer("channels", preset.Channels, 1, 16),
            Modes = options.Integer("modes", preset.Modes, 1, 100),
            Shift = options.Integer("shift", preset.Shift, 0, 64),
            Noise = options.Number("noise", preset.Noise, 0, 100),
            Seed = options.Seed("seed", preset.Seed),
        };
        options.RequireNoOthers();
        if (Math.Max(set.Train, set.Test) * (long)set.Channels * set.Size * set.Size > Dataset.MaxValues)
            throw options.Malformed($"it would have more than {Dataset.MaxValues} values; lower train, test or size");
        return set.Generate();
    }

    private static TrainTest Mnist(string spec, string rest)
    {
        var (directory, options) = PathAndOptions(spec, rest);
        var classes = options.Integer("classes", 10, 2, 256);
        var set = options.Text("set", "");
        options.RequireNoOthers();
        return IdxReader.ReadDirectory(directory, classes, set.Length > 0 ? set : null);
    }

    private static TrainTest Cifar10(string spec, string rest)
    {
        var (directory, options) = PathAndOptions(spec, rest);
        options.RequireNoOthers();
        return Cifar10Reader.ReadDirectory(directory);
    }

    /// <summary>
    /// One numeric column of a table, row by row in the file's order, through its mapping; NaN where a cell is empty or says that the
    /// value is missing.
    /// </summary>
    /// <param name="spec">As for <see cref="Load(string)"/>; only <c>csv:FILE</c> has columns.</param>
    /// <param name="column">Its name in the mapping or the header.</param>
    /// <param name="limits">What may be used at all.</param>
    /// <exception cref="NoAnswerException">There is no such column, or it may not be read.</exception>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static double[] LoadColumn(string spec, string column, DatasetLimits limits)
    {
        if (limits.TrainingShare < 1) throw new NoAnswerException("its owner allows only a fraction of the examples to be used, and this query needs all of them");
        return Canonical(spec).Split(':', 2) is ["csv", { Length: > 0 } rest]
            ? Csv(spec, rest).LoadColumn(column, limits)
            : throw new NoAnswerException("its data have no columns with names; only a table has");
    }

    /// <summary>A table as statistics read it, by whatever schema they ask.</summary>
    /// <exception cref="NoAnswerException">It is no table, or may not be read as a whole.</exception>
    /// <exception cref="FormatException">The specification is wrong.</exception>
    public static OwnerTableSource TableOf(string spec, DatasetLimits limits)
    {
        if (limits.TrainingShare < 1) throw new NoAnswerException("its owner allows only a fraction of the examples to be used, and this query needs all of them");
        return Canonical(spec).Split(':', 2) is ["csv", { Length: > 0 } rest]
            ? Csv(spec, rest).Source(limits)
            : throw new NoAnswerException("its data have no columns with names; only a table has");
    }

    /// <summary>Every row of a table in the file's order, for a model of so many inputs and outputs to answer; null for a set that has a test part of its own.</summary>
    /// <inheritdoc cref="Load(string)" path="/exception"/>
    public static TableRows? LoadRows(string spec, int inputs, int outputs) =>
        Canonical(spec).Split(':', 2) is ["csv", { Length: > 0 } rest] ? Csv(spec, rest).LoadRows(inputs, outputs) : null;

    /// <summary>Where a table lies and what its owner says of its form, out of <c>FILE[,decimal=comma][,sheet=NAME]...</c>, with or without <c>csv:</c> in front.</summary>
    /// <exception cref="FormatException">An option is not known or has no such value.</exception>
    public static (string Path, TableOptions Options) TableOf(string file)
    {
        var rest = file.StartsWith("csv:", StringComparison.Ordinal) ? file[4..] : file;
        return Csv(file, rest).Table;
    }

    private static CsvSet Table(string spec) =>
        IsTable(spec) ? Csv(spec, Canonical(spec)[TablePrefix.Length..]) : throw new ArgumentException($"'{spec}' is not a table. Give the path of a table.", nameof(spec))
            .DueToInput();

    private static CsvSet Csv(string spec, string rest)
    {
        var (path, options) = PathAndOptions(spec, rest);
        return new CsvSet(path, options);
    }

    /// <summary>The specification with its path, and that of its mapping, resolved against a folder.</summary>
    internal static string Resolve(string spec, string folder)
    {
        if (Canonical(spec).Split(':', 2) is not [("csv" or "mnist" or "cifar10") and var kind, not "" and var rest]) return spec;
        var (path, options) = Pieces(rest);
        var resolved = options.Select(o => o.Split('=', 2) is ["mapping", not "" and var file] ? $"mapping={Full(file)}" : o);
        return string.Join(',', resolved.Prepend($"{kind}:{Full(path)}"));

        string Full(string relative) => Path.GetFullPath(HomePath.Expand(relative), folder);
    }

    private static (string Path, SpecOptions Options) PathAndOptions(string spec, string rest)
    {
        var (path, options) = Pieces(rest);
        return (HomePath.Locate(path), new SpecOptions(spec, options));
    }

    // A path may have commas; options are the last pieces that have an equals sign.
    private static (string Path, string[] Options) Pieces(string rest)
    {
        var pieces = rest.Split(',');
        var first = pieces.Length;
        while (first > 1 && pieces[first - 1].Contains('=')) first--;
        return (string.Join(',', pieces[..first]), pieces[first..]);
    }
}
