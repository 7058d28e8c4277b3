namespace DemoFl.Cli.Commands;

/// <summary>Synthetic patients of four hospitals, each exported in its own way.</summary>
internal sealed class HospitalTables : ExampleTables
{
    private const string Features = "patient,age,sex,Temperature (°C),cholesterol,smoker";

    public static (string Name, int Rows, string Text)[] Generate()
    {
        var source = new HospitalTables();
        return
        [
            source.Table("north.csv", 'N', 600, $"{Features},outcome", North),
            source.Table("east.csv", 'E', 450, $"{Features},outcome".Replace(',', ';'), East),
            source.Table("south.csv", 'S', 400, "patient,age,sex,temp_f,cholesterol,smoker,outcome", South),
            source.Table("west.csv", 'W', 350, "West Hospital export\n\nPatient,Outcome,Smoker,Sex,Age,Cholesterol,Temperature (°C)", West),
            source.Table("new.csv", 'P', 5, Features, Unlabelled),
        ];
    }

    private static string North(Patient p)
    {
        string measurements = $"{Tenths(p.Celsius)},{p.CholesterolOr("")}";
        return $"{p.Id},{p.Age},{p.Sex},{measurements},{English(p.Smokes)},{English(p.IsIll)}";
    }

    private static string East(Patient p)
    {
        string measurements = $"{Tenths(p.Celsius, ',')};{p.CholesterolOr("")}";
        return $"{p.Id};{p.Age};{p.Sex};{measurements};{German(p.Smokes)};{German(p.IsIll)}";
    }

    private static string South(Patient p)
    {
        string measurements = $"{Tenths(p.Fahrenheit)},{p.CholesterolOr("0")}";
        return $"{p.Id},{p.Age},{p.Sex},{measurements},{English(p.Smokes)},{English(p.IsIll)}";
    }

    private static string West(Patient p)
    {
        char sex = p.IsMale ? 'M' : 'F';
        string measurements = $"{p.CholesterolOr("NA")},{Tenths(p.Celsius)}";
        return $"{p.Id},{Digit(p.IsIll)},{Digit(p.Smokes)},{sex},{p.Age},{measurements}";
    }

    private static string Unlabelled(Patient p) => $"{p.Id},{p.Age},{p.Sex},{Tenths(p.Celsius)},{p.Cholesterol},{English(p.Smokes)}";

    private static string Tenths(int value, char mark = '.') => $"{value / 10}{mark}{value % 10}";

    private static string English(bool value) => value ? "yes" : "no";

    private static string German(bool value) => value ? "ja" : "nein";

    private static string Digit(bool value) => value ? "1" : "0";

    private (string Name, int Rows, string Text) Table(string name, char prefix, int rows, string header, Func<Patient, string> format)
    {
        List<string> lines = [header];
        for (int number = 1; number <= rows; number++)
        {
            var patient = NextPatient($"{prefix}{number:D3}");
            lines.Add(format(patient));
        }

        return (name, rows, string.Join('\n', lines) + "\n");
    }

    private Patient NextPatient(string id)
    {
        int age = 25 + Bell(21);
        bool isMale = Uniform(2) == 1;
        int celsius = 358 + Bell(13);
        int cholesterol = 120 + Bell(61);
        bool smokes = Uniform(10) < 3;
        int risk = 6 * (age - 55);
        risk += 9 * (celsius - 376);
        risk += 2 * (cholesterol - 210);
        risk += isMale ? 40 : 0;
        risk += smokes ? 120 : 0;
        int noise = Bell(241) - 360;
        return new Patient(id, age, isMale, celsius, cholesterol, smokes, IsIll: risk + noise > 120, IsUntested: Uniform(15) == 0);
    }

    /// <summary>One row. Temperatures are in tenths of a degree.</summary>
    private sealed record Patient(string Id, int Age, bool IsMale, int Celsius, int Cholesterol, bool Smokes, bool IsIll, bool IsUntested)
    {
        public string Sex => IsMale ? "male" : "female";

        public int Fahrenheit => (((Celsius * 18) + 5) / 10) + 320;

        public string CholesterolOr(string missing) => IsUntested ? missing : $"{Cholesterol}";
    }
}
