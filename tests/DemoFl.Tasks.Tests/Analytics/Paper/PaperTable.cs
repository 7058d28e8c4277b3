using DemoFl.Analytics.Tests.Audit;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>Three sites with unlike hazards and sizes. A fifth lack marker and stage, and only the first patient lacks gap.</summary>
internal static class PaperTable
{
    public static readonly int[] Sizes = [240, 180, 300];

    private const string Schema = """
        {"fields": [
          {"name": "days", "type": "integer"}, {"name": "died", "type": "boolean"}, {"name": "other", "type": "boolean"},
          {"name": "entry", "type": "integer"}, {"name": "arm", "type": "string", "categories": ["a", "b"]},
          {"name": "age", "type": "integer"}, {"name": "marker", "type": "number"}, {"name": "gap", "type": "integer"},
          {"name": "stage", "type": "string", "categories": ["I", "II", "III", "IV"]}, {"name": "visits", "type": "integer"}]}
        """;

    /// <summary>The day on which the first patient leaves. Nobody else leaves within a day of it.</summary>
    public const int PlantedDay = 301;

    /// <param name="folder">Gets the files.</param>
    /// <param name="hasDied">The first patient's outcome.</param>
    public static Hospitals SitesIn(TemporaryFolder folder, bool hasDied = true)
    {
        const string Header = "days,died,other,entry,arm,age,marker,gap,stage,visits";
        var random = new Random(4);
        string[] stages = ["I", "II", "III"];
        var tables = Sizes.Select((size, site) => Enumerable.Range(0, size).Select(row => LineOf(site, row)).Prepend(Header).ToArray());
        return new Hospitals(folder, Schema, [.. tables]);

        string LineOf(int site, int row)
        {
            bool isPlanted = site == 0 && row == 0;
            int age = random.Next(40, 80);
            int death = 1 + (int)(-Math.Log(random.NextDouble()) * 1_400 / (1 + site) / Math.Exp(0.03 * (age - 60)));
            int censoring = random.Next(100, 1_500);
            int days = Math.Min(death, censoring);
            days = isPlanted ? PlantedDay : days + (Math.Abs(days - PlantedDay) < 2 ? 5 : 0);
            bool died = isPlanted ? hasDied : death <= censoring;
            bool other = random.Next(4) == 0 && !died && !isPlanted;
            int entry = random.Next(2) * random.Next(days);
            string marker = OrBlank($"{Math.Exp((age / 40.0) + (3 * random.NextDouble())):0.00}");
            string gap = $"{random.Next(50)}";
            string stage = OrBlank(stages[random.Next(3)]);
            int visits = random.Next(3) * random.Next(6);
            return $"{days},{died},{other},{entry},{"ab"[row % 2]},{age},{marker},{(isPlanted ? "" : gap)},{stage},{visits}";
        }

        string OrBlank(string value) => random.Next(5) == 0 ? "" : value;
    }

    /// <summary>The sites in a project with default terms.</summary>
    public static ProjectSites ProjectIn(TemporaryFolder folder, bool hasDied = true) =>
        new(folder, SitesIn(folder, hasDied), Risk.Low, $"schema={folder["schema.json"]}");
}
