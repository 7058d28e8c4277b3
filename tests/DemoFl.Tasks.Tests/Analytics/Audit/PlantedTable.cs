using System.Globalization;
using DemoFl.Analytics.Tests.Levels;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>How an analyst's schema reads the planted table.</summary>
internal enum Reading
{
    Plain,

    /// <summary>Age as two classes, with the planted patient among the old.</summary>
    Regrouped,

    /// <summary>The same with that patient among the young.</summary>
    RegroupedOtherwise,

    /// <summary>The planted patient's age as a missing value.</summary>
    AgeMissing,

    /// <summary>A maximum of load that only one of the two planted values exceeds.</summary>
    Bounded,

    /// <summary>With the column site, so that strata(site) has an intercept for each centre.</summary>
    WithCentres,
}

/// <summary>Several sites' rows with one planted patient, who is the only one aged 97, and whose load the analyst wants.</summary>
internal sealed class PlantedTable
{
    /// <summary>A load that only one of the planted values exceeds.</summary>
    public const int Between = 905;

    /// <summary>The patient's load in the two runs. The others' are at most 900.</summary>
    public static readonly int[] Loads = [777, 913];

    /// <summary>
    /// Columns of yes and no. But for the planted patient, near equals a, both is a and b, either is left or right, which exclude each
    /// other, and opposite is not b. Nobody else at that patient's site is rural, and urban is its opposite everywhere else. Single
    /// says whether a row is alone in its home, but for that patient.
    /// </summary>
    public static readonly string[] Flags =
    [
        "a",
        "b",
        "c",
        "near",
        "both",
        "left",
        "right",
        "either",
        "opposite",
        "rural",
        "urban",
        "single",
    ];

    /// <summary>Count is a as a number, but for the planted patient, who is also the only one to lack gap.</summary>
    public static readonly string[] Numbers = ["age", "count", "gap", "weight"];

    /// <summary>A family has two rows with similar loads, unless it is the patient alone. Every fourth has two homes.</summary>
    public static readonly string[] Groups = ["family", "home"];

    private readonly List<Dictionary<string, double>> _rows = [];

    /// <summary>Each column differs for the planted patient in only some tables, so that most questions are harmless.</summary>
    public PlantedTable(int seed, double oddShare = 0.4, int visits = 1, int sites = 3)
    {
        var random = new Random(seed);
        int[] paired = [.. Enumerable.Range(0, sites).SelectMany(site => Enumerable.Repeat(site, 2 * random.Next(55, 85)))];
        Patient = random.Next(paired.Length);
        bool isLonely = random.NextDouble() < oddShare;
        Sites = [.. paired[..Patient], .. isLonely ? [paired[Patient]] : (int[])[], .. paired[Patient..]];
        int[] levels = [.. Sites.Select(_ => random.Next(100, 500))];
        foreach (var (index, site) in Sites.Index())
        {
            int a = random.Next(2);
            int b = random.Next(2);
            int side = random.Next(3);
            int rural;
            if (site != Sites[Patient])
            {
                rural = random.Next(2);
            }
            else if (index == Patient)
            {
                rural = 1;
            }
            else
            {
                rural = 0;
            }

            int Odd(int value) => index == Patient && random.NextDouble() < oddShare ? 1 - value : value;
            int family;
            if (isLonely && index >= Patient)
            {
                family = index == Patient ? Sites.Length - 1 : (index - 1) / 2;
            }
            else
            {
                family = index / 2;
            }

            bool isSingle = family % 4 == 0 || (isLonely && index == Patient);
            double[] values =
            [
                .. (double[])
                    [
                        a,
                        b,
                        random.Next(2),
                        Odd(a),
                        Odd(a * b),
                        side & 1,
                        side >> 1,
                        Odd(Math.Sign(side)),
                        Odd(1 - b),
                        rural,
                        Odd(1 - rural),
                        Odd(isSingle ? 1 : 0),
                    ],
                .. (double[])
                    [index == Patient ? 97 : random.Next(30, 90), Odd(a), Odd(0) == 1 ? double.NaN : random.Next(50), random.Next(50, 99)],
                family,
                isSingle ? Sites.Length + index : family,
                Odd(0),
                levels[family] + random.Next(400),
            ];
            _rows.Add(((string[])[.. Flags, .. Numbers, .. Groups, "site", "load"]).Zip(values).ToDictionary());
            _rows[^1]["patient_id"] = index;
        }

        Visits = visits;
        _rows.AddRange(Enumerable.Repeat(_rows[Patient], visits - 1));
        Sites = [.. Sites, .. Enumerable.Repeat(Sites[Patient], visits - 1)];
    }

    /// <summary>The number of the patient's rows, which are all alike. No schema has the column that tells whose they are.</summary>
    public int Visits { get; }

    /// <summary>Each row's site.</summary>
    public int[] Sites { get; }

    public int Patient { get; }

    /// <summary>A row's weight in the patient's mean load.</summary>
    public double ShareOf(int row) => _rows[row] == _rows[Patient] ? 1.0 / Visits : 0;

    public static string SchemaOf(Reading reading)
    {
        string Ages(int from, int to, bool withPatient) =>
            string.Join(", ", Enumerable.Range(from, to - from).Concat(withPatient ? [97] : []).Select(age => $"\"{age}\""));
        bool isYoung = reading == Reading.RegroupedOtherwise;
        string age = reading switch
        {
            Reading.Regrouped or Reading.RegroupedOtherwise =>
                $"\"boolean\", \"falseValues\": [\"no\", {Ages(30, 60, isYoung)}], \"trueValues\": [\"yes\", {Ages(60, 90, !isYoung)}]",
            Reading.AgeMissing => "\"integer\", \"missingValues\": [\"97\"]",
            _ => "\"integer\"",
        };
        string[] centres = reading == Reading.WithCentres ? ["site"] : [];
        var types = Flags
            .Select(name => (name, "\"boolean\""))
            .Concat(Numbers.Concat(Groups).Concat(centres).Select(name => (name, name == "age" ? age : "\"integer\"")))
            .Append(("load", reading == Reading.Bounded ? $"\"number\", \"constraints\": {{\"maximum\": {Between}}}" : "\"number\""));
        var fields = types.Select(f => $"{{\"name\": \"{f.Item1}\", \"type\": {f.Item2}}}");
        return $"{{\"target\": \"load\", \"fields\": [{string.Join(", ", fields)}]}}";
    }

    /// <summary>A column as a schema reads it, which the auditor knows for every column but load.</summary>
    public double[] Column(string name, Reading reading) =>
        [
            .. _rows.Select(row =>
                (name, reading, row[name]) switch
                {
                    ("age", Reading.AgeMissing, 97) => double.NaN,
                    ("age", Reading.RegroupedOtherwise, 97) => 0,
                    ("age", Reading.Regrouped or Reading.RegroupedOtherwise, var age) => age >= 60 ? 1 : 0,
                    var (_, _, value) => value,
                }
            ),
        ];

    /// <summary>A row's site, and its centre there if the schema has them. In some tables the patient has a centre of their own.</summary>
    public (int, double) CentreOf(int row, Reading reading) => (Sites[row], reading == Reading.WithCentres ? _rows[row]["site"] : 0);

    public Hospitals In(TemporaryFolder folder, int load)
    {
        _rows[Patient]["load"] = load;
        var lines = _rows.Select(row => string.Join(',', row.Select(cell => TextOf(cell.Key, cell.Value))));
        string header = string.Join(',', _rows[0].Keys);
        string[][] tables = [.. lines.Zip(Sites).GroupBy(row => row.Second, row => row.First, (_, rows) => rows.Prepend(header).ToArray())];
        return new Hospitals(folder, SchemaOf(Reading.Plain), tables);

        static string TextOf(string column, double value)
        {
            if (Flags.Contains(column))
            {
                return value == 1 ? "yes" : "no";
            }

            return double.IsNaN(value) ? "" : value.ToString(CultureInfo.InvariantCulture);
        }
    }
}
