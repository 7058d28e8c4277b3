using System.Text;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A dataset specified as <c>csv:FILE[,key=value,...]</c>, with its train/test split and scaling.</summary>
internal sealed class CsvSet
{
    private readonly string _path;

    /// <summary>The label's column, or <see cref="TableExamples.LastColumn"/> if the owner names none.</summary>
    private readonly string _label;

    private readonly Scaling _scaling;

    /// <summary>The share of rows that is held out, from 0 to 0.9.</summary>
    private readonly double _testShare;

    /// <summary>Seeds the split, so that every load of the same rows holds out the same ones.</summary>
    private readonly ulong _seed;

    private readonly ClassList _classes;

    /// <summary>The format options as they were given, without those that a mapping has saved.</summary>
    private readonly TableOptions _options;

    /// <summary>The owner's mapping file; empty if there is none.</summary>
    private readonly string _mappingPath;

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public CsvSet(string path, SpecOptions options)
    {
        _path = path;
        _label = options.Text("label", TableExamples.LastColumn);
        _testShare = options.Number("test", 0.2, 0, 0.9);
        _seed = options.Seed("seed", 1);
        _classes = ParseClasses(options);
        _scaling = options.Choice("scale", "", "standard", "none") switch
        {
            "standard" => Scaling.Standard,
            "none" => Scaling.None,
            _ => Scaling.Default,
        };
        _options = ParseFormat(options);
        _mappingPath = HomePath.Locate(options.Text("mapping", ""));
        options.RequireNoOthers();
    }

    /// <summary>The values of the option <c>scale</c>.</summary>
    private enum Scaling
    {
        /// <summary>The option is not given, so a job's scaling takes precedence.</summary>
        Default,

        /// <summary>Features are standardised by this table's training rows.</summary>
        Standard,

        None,
    }

    /// <summary>Whether the test split is the whole table. Scaling is still fitted on the training split.</summary>
    public bool TestsAllRows { get; set; }

    /// <summary>The file and its format options.</summary>
    public (string Path, TableOptions Options) Table => (_path, _options);

    /// <summary>The owner's mapping file, or null.</summary>
    public string? MappingPath => HasMapping ? _mappingPath : null;

    private bool HasMapping => _mappingPath.Length > 0;

    /// <summary>Loads the train/test split within the owner's limits. Scaling is fitted on permitted training data only.</summary>
    public TrainTest Load(DatasetLimits limits)
    {
        var all = TableExamples.Read(_path, _label, _classes, limits.Columns, OptionsWithoutSchema(limits));
        return SplitAndScale(all, limits);
    }

    /// <summary>Reads the rows for copying, with the same split of their labels. Null if scaled values are asked for.</summary>
    public (TableCopy Rows, TrainTest Labels)? Copy(bool keepsOrder)
    {
        if (_scaling == Scaling.Standard)
            return null;
        var mapping = HasMapping ? TableMapping.Read(_mappingPath) : TableMapping.None;
        if (mapping.Fields.Values.Any(entry => entry.ChangesValues))
            throw new InvalidDataException(
                $"{_path}: cells are copied as they are written, so the copies would lack the changes of {_mappingPath}. "
                    + "Leave mapping= out here, and give that mapping with each copy."
            );
        var options = mapping.Complete(_options);
        using var table = TableExamples.Open(_path, _label, options);
        var withHeader = table.HasNames ? options with { HasNames = true } : options;
        using var rows = new DataRows(table, withHeader, mapping.KeepsTotals, mapping.KeepsFirstRow);
        var person = PersonFile.Read(_path, book: null);
        int labelColumn = TableExamples.LabelColumn(table, _label);
        var copy = new TableCopy(table, rows, labelColumn, _classes, keepsOrder, person);
        foreach (var note in rows.RowNotes())
            TableRead.Warn(_path, note);
        return (copy, SplitAndScale(copy.Labels, DatasetLimits.None));
    }

    private TrainTest SplitAndScale(Dataset all, DatasetLimits limits)
    {
        limits.Job?.CheckClasses(all);
        var (train, test) = Split(all.Count, all.Persons);
        bool hasSeenTest = limits.Job?.CheckDraws(all, new RowSplit(train, test), task: null) ?? false;
        var heldOut = TestsAllRows ? all : all.View(test);
        var parts = limits.Apply(new TrainTest(all.View(train), heldOut) { HasSeenTest = hasSeenTest });
        if (_scaling == Scaling.None)
            return parts;
        var scale = new ColumnScale(parts.Train);
        return new TrainTest(Scaled(parts.Train, scale), Scaled(parts.Test, scale)) { HasSeenTest = hasSeenTest };
    }

    /// <summary>
    /// Loads the split with the job's columns and classes, matched by name. Unless the model scales internally, features use the scaling of
    /// the job's own dataset.
    /// </summary>
    public TrainTest Load(TableTask task, DatasetLimits limits)
    {
        var mapping = MappingTo(task);
        var inputsAndTarget = task.Schema.Inputs.Append(task.Schema.Target!.Value);
        if (BarredColumn(task.Schema, inputsAndTarget, mapping, limits) is { } barred)
            throw new InvalidDataException($"{_path}: the job uses the column '{barred}', which its owner does not allow.");
        var person = limits.Job?.Source.Person ?? PersonForReading(task);
        var (all, filtered, identified) = SchemaExamples.Read(
            _path,
            task,
            mapping,
            _options with
            {
                Kept = limits.Kept,
            },
            limits.ForPrivacy,
            person
        );
        var rows = identified is null
            ? DrawnSplit(all.Count, persons: null)
            : StableSplit(task, identified, RowSplit.HashesOf(all), limits.Job?.SplitsBook);
        bool hasSeenTest = limits.Job?.CheckDraws(all, rows, task) ?? false;
        var heldOut = TestsAllRows ? all : all.View(rows.Test);
        var split = new TrainTest(all.View(rows.Train), heldOut)
        {
            Filtered = filtered,
            Persons = all.Persons,
            HasSeenTest = hasSeenTest,
        };
        var parts = limits.Apply(split);
        bool nobodyAsksForScaling = task.Scales is null && _scaling == Scaling.Default;
        if (task.IsAgreed || _scaling == Scaling.None || nobodyAsksForScaling)
            return parts;
        if (_scaling != Scaling.Standard)
            limits.Job?.CheckUnits(all, task);
        var jobScales = _scaling == Scaling.Standard ? null : task.Scales;
        var scale = jobScales is null ? new ColumnScale(parts.Train) : new ColumnScale(jobScales);
        return new TrainTest(Scaled(parts.Train, scale), Scaled(parts.Test, scale)) { HasSeenTest = hasSeenTest };
    }

    /// <summary>The train/test split of this many labelled rows, as indices. A person's rows stay together.</summary>
    private (int[] Train, int[] Test) Split(int rows, Persons? persons)
    {
        if (persons is null)
            return HoldOut.Deal(rows, _testShare, _seed);
        return HoldOut.Deal(persons, _testShare, _seed);
    }

    /// <summary>The split of a task's labelled rows outside a node, which is the node's if it keeps its files beside the table.</summary>
    public RowSplit Split(TableTask task, int rows, Persons? identified) =>
        identified is null ? DrawnSplit(rows, persons: null) : StableSplit(task, identified, values: [], ownBook: null);

    private RowSplit DrawnSplit(int rows, Persons? persons)
    {
        var (train, test) = Split(rows, persons?.Count < rows ? persons : null);
        return new RowSplit(train, test);
    }

    /// <summary>The split that keeps each person on the side where a node has first put that person.</summary>
    /// <param name="task">Selects the rows.</param>
    /// <param name="persons">The person of each row.</param>
    /// <param name="values">A hash of each row's values; empty if they are not known.</param>
    /// <param name="ownBook">The disclosure log of the node that reads, beside which it stores a new split; null for other readers.</param>
    private RowSplit StableSplit(TableTask task, Persons persons, ulong[] values, string? ownBook)
    {
        string book = ownBook ?? OwnerTableSource.BookOf(_path, parts: 1, part: 0);
        string terms = FormattableString.Invariant($"{_testShare}\n{_seed}\n{persons.Column}\n{task.Target.Name}\n{task.FilterText}");
        var file = new SplitFile(book, terms);
        if (file.Read()?.Apply(persons, values, _testShare, _seed) is { } known)
        {
            if (ownBook is not null)
                file.MarkUsed();
            return known;
        }

        var drawn = DrawnSplit(persons.Rows, persons);
        if (ownBook is not null && drawn.Test is not [])
            file.Write(StoredSplit.Of(drawn, persons, values));
        return drawn;
    }

    /// <summary>The column by which a task's split is drawn outside a node.</summary>
    public PersonChoice PersonFor(TableTask task) =>
        task.DrawsByPerson && !TestsAllRows ? PersonFile.Read(_path, book: null) : PersonChoice.EachRow;

    /// <summary>Validates the file's header before the task is known.</summary>
    public void Check(DatasetLimits limits)
    {
        var options = ReadMapping().Complete(_options);
        TableExamples.Check(_path, _label, limits.Columns, options);
    }

    /// <summary>Throws the reader's error if the table or its mapping does not exist. Otherwise it opens neither.</summary>
    public void CheckPaths()
    {
        bool lacksMapping = HasMapping && !Path.Exists(_mappingPath);
        if (!Path.Exists(_path) || lacksMapping)
            Check(DatasetLimits.None);
    }

    /// <summary>Opens the cells without a schema.</summary>
    public TableReader OpenCells() => TableReader.Open(_path, MappedOptions());

    /// <inheritdoc cref="TableOutline.Read"/>
    public TableOutline ReadOutline()
    {
        var mapping = HasMapping ? TableMapping.Read(_mappingPath) : TableMapping.None;
        return TableOutline.Read(_path, _label, mapping, mapping.Complete(_options));
    }

    /// <summary>Opens the rows under a task's schema. The caller handles schema violations.</summary>
    public SchemaRows OpenRows(TableTask task) => SchemaRows.Open(_path, task.Schema, MappingTo(task), _options);

    /// <summary>The data source for statistics, restricted to the columns that the owner allows.</summary>
    public OwnerTableSource Source(DatasetLimits limits)
    {
        return new OwnerTableSource(_path, Open)
        {
            OpenByName = schema => NamedColumn.Open(_path, schema, ReadMapping(), _options, limits),
        };

        SchemaRows Open(TableSchema schema, IReadOnlyList<int> fields)
        {
            var mapping = MappingTo(schema);
            if (BarredColumn(schema, fields, mapping, limits) is { } barred)
                throw new NoAnswerException($"its owner does not let the column '{barred}' be read");
            return SchemaRows.Open(_path, schema, mapping, _options with { Kept = limits.Kept }, [.. fields]);
        }
    }

    /// <summary>Rare values are counted by person, however the split is drawn.</summary>
    private PersonChoice PersonForReading(TableTask task)
    {
        bool hasRareValues = task.Schema.Fields.Any(field => field.RareAs is not null);
        return hasRareValues ? PersonFile.Read(_path, book: null) : PersonFor(task);
    }

    /// <summary>The first of these fields' columns that the owner does not allow, by its name in the file; null if there is none.</summary>
    private static string? BarredColumn(TableSchema schema, IEnumerable<int> fields, TableMapping mapping, DatasetLimits limits)
    {
        if (limits.Columns is not { } allowed)
            return null;
        var ofFile = fields.Where(field => limits.Kept is null || schema.Fields[field].KeptBy is null);
        var names = ofFile.Select(field => schema.Fields[field].Name);
        var columns = names.Select(name => mapping.Of(name).Column ?? name);
        return columns.FirstOrDefault(column => !allowed.Contains(column));
    }

    /// <summary>The format options, completed by those saved in the mapping.</summary>
    private TableOptions MappedOptions() => HasMapping ? TableMapping.Read(_mappingPath).Complete(_options) : _options;

    /// <summary>The format options for reading cells as they are written. Refuses a mapping whose changes would be lost.</summary>
    private TableOptions OptionsWithoutSchema(DatasetLimits limits)
    {
        var mapping = ReadMapping();
        foreach (var (name, entry) in mapping.Fields)
        {
            bool isAllowed = limits.Columns?.Contains(entry.Column ?? name) ?? true;
            if (entry.ChangesValues && isAllowed)
                throw new MisfitException(
                    $"{_path}: its mapping changes the values of '{name}', which only a job or model with a schema applies. "
                        + "Use one with a schema, or remove that entry from the mapping."
                )
                {
                    Told = "its table needs its owner's mapping, which applies only with a schema; set schema in the job",
                    IsIndependentOfRows = true,
                };
        }

        return mapping.Complete(_options);
    }

    private TableMapping ReadMapping()
    {
        if (HasMapping)
            return TableMapping.Read(_mappingPath);
        CheckedMapping.RequireNone(_path, _options);
        return TableMapping.None;
    }

    private TableMapping MappingTo(TableTask task) => MappingTo(task.Schema);

    /// <summary>The owner's column mapping, with a label named on the command line mapped to the target.</summary>
    private TableMapping MappingTo(TableSchema schema)
    {
        var mapping = ReadMapping();
        if (_label == TableExamples.LastColumn || schema.Target is not { } target)
            return mapping;
        string targetName = schema.Fields[target].Name;
        if (_label == targetName)
            return mapping;
        var fromLabel = mapping.Of(targetName) with { Column = _label };
        return mapping with { Fields = mapping.Fields.SetItem(targetName, fromLabel) };
    }

    /// <summary>Loads all rows in file order for a model of this shape, scaled as by <see cref="Load(DatasetLimits)"/>.</summary>
    public TableRows LoadRows(int inputs, int outputs)
    {
        var options = OptionsWithoutSchema(DatasetLimits.None);
        var rows = TableRows.Read(_path, _label, _classes, options, inputs, outputs);
        if (_scaling == Scaling.None)
            return rows;

        var (train, _) = Split(rows.Examples.Count, persons: null);
        var scale = new ColumnScale(rows.Examples.View(train));
        return rows with { Examples = Scaled(rows.Examples, scale) };
    }

    /// <summary>Loads one numeric column, with NaN for missing values.</summary>
    /// <exception cref="NoAnswerException">There is no such column.</exception>
    public double[] LoadColumn(string column, DatasetLimits limits)
    {
        try
        {
            var schema = new TableSchema([new SchemaField(column, FieldType.Number)], null, null);
            using var rows = NamedColumn.Open(_path, schema, ReadMapping(), _options, limits);
            return NamedColumn.Read(rows);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            TableFailure.Mark(e);
            throw;
        }
    }

    private Dataset Scaled(Dataset rows, ColumnScale scale) => scale.Apply(rows, asked: _scaling == Scaling.Standard);

    private static TableOptions ParseFormat(SpecOptions options)
    {
        bool? hasHeader = options.Choice("header", "", "yes", "no") switch
        {
            "yes" => true,
            "no" => false,
            _ => null,
        };
        var decimalMark = options.Choice("decimal", "", "point", "comma") switch
        {
            "point" => DecimalMark.Point,
            "comma" => DecimalMark.Comma,
            _ => DecimalMark.Unknown,
        };
        var encoding = ParseEncoding(options);
        string sheet = options.Text("sheet", "");
        return new TableOptions(hasHeader, decimalMark, encoding, sheet.Length > 0 ? sheet : null);
    }

    private static ClassList ParseClasses(SpecOptions options)
    {
        var text = options.Text("classes", "");
        return !text.Contains('/')
            ? new ClassList(options.Integer("classes", 0, 2, Dataset.MaxClasses))
            : ClassList.OfNames(text) ?? throw options.Malformed($"classes is '{text}'; give each class once, as in classes=no/yes");
    }

    private static Encoding? ParseEncoding(SpecOptions options)
    {
        var name = options.Text("encoding", "");
        if (name.Length == 0)
            return null;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (ArgumentException)
        {
            throw options.Malformed(
                $"encoding is '{name}', and there is none of that name; known are utf-8, windows-1250, iso-8859-2 and their like"
            );
        }
    }
}
