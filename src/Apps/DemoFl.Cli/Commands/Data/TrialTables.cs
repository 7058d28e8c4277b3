namespace DemoFl.Cli.Commands;

/// <summary>A synthetic randomised trial at three sites, in which the drug's true hazard ratio is 0.7.</summary>
internal sealed class TrialTables : ExampleTables
{
    private const string Header = "patient,arm,age,sex,stage,marker,days,died";

    public static (string Name, int Rows, string Text)[] Generate()
    {
        var source = new TrialTables();
        return [source.Table("north.csv", 'N', 400), source.Table("east.csv", 'E', 300), source.Table("south.csv", 'S', 200)];
    }

    private (string Name, int Rows, string Text) Table(string name, char prefix, int rows) =>
        (name, rows, string.Join('\n', [Header, .. Enumerable.Range(1, rows).Select(i => $"{prefix}{i:D3},{NextPatient()}"), ""]));

    private string NextPatient()
    {
        bool isTreated = Uniform(2) == 1;
        int age = 30 + Bell(21);
        int stage = 1 + Uniform(3);
        int marker = 1 + (Bell(6) * Bell(6));
        int dailyDeathsPerMillion = (isTreated ? 7 : 10) * age * (1 + stage) * (100 + marker) / 450;
        int followUp = 700 + Uniform(1300);
        int days = 1;
        while (days < followUp && Uniform(1_000_000) >= dailyDeathsPerMillion)
        {
            days++;
        }

        string arm = isTreated ? "drug" : "control";
        string sex = Uniform(2) == 1 ? "male" : "female";
        string measured = Uniform(25) > 0 ? $"{marker}" : "";
        return $"{arm},{age},{sex},{new string('I', stage)},{measured},{days},{(days < followUp ? "yes" : "no")}";
    }
}
