using System.Globalization;

namespace DemoFl.Sdk.Tests;

/// <summary>A job with its parties, drawn from a number. Sampling, optimisers, rules, compression and noise combine in it.</summary>
internal sealed class DrawnJob
{
    private const int Weights = 40;
    private const string Schema = """
        {"fields":[{"name":"a","type":"number","constraints":{"minimum":0,"maximum":10}},
        {"name":"b","type":"number","constraints":{"minimum":0,"maximum":10}},
        {"name":"y","type":"string","categories":["no","yes"]}],"target":"y"}
        """;

    private readonly Dictionary<string, object?> _keys = [];
    private readonly Random _random;
    private readonly int _count;
    private readonly string[]? _tables;

    public DrawnJob(int number, TemporaryFolder folder)
    {
        _random = new Random(number);
        _count = _random.Next(6, 10);
        _keys["rounds"] = _random.Next(2, 5);
        _keys["seed"] = OneOf<int?>(null, number, number + 1);
        _keys["leaders"] = OneOf(2, 3);
        bool hasTables = number % 3 == 2;
        if (hasTables)
        {
            _keys["schema"] = folder.Write("schema.json", Schema);
            _tables = [.. Enumerable.Range(0, _count).Select(party => folder.Write($"{number}-{party}.csv", Table()))];
        }

        if (hasTables && number % 4 == 1)
        {
            DrawTrees();
        }
        else
        {
            DrawTraining(hasTables);
        }
    }

    /// <summary>Their names are not in the order of the list, on which sampling must not depend.</summary>
    public Party[] Parties =>
        [
            .. Enumerable
                .Range(0, _count)
                .Select(party => (Index: party, Name: $"site-{party * 7 % 11}"))
                .Select(party => _tables is null ? Trainer(party.Name, party.Index) : Party.FromTable(party.Name, _tables[party.Index])),
        ];

    public JobOptions Options
    {
        get
        {
            var job = new JobOptions { Start = _tables is null ? new() { ["w"] = new float[Weights], ["bias"] = [0.5f] } : null };
            foreach (var (key, value) in _keys.Where(setting => setting.Value is not null))
            {
                job[key] = value;
            }

            return job;
        }
    }

    public override string ToString() => $"{_count} parties, {string.Join(", ", _keys.Where(setting => setting.Value is not null))}";

    /// <summary>One party's updates grow so fast that a round overflows.</summary>
    private static Party Trainer(string name, int index) =>
        new(
            name,
            (weights, plan) =>
            {
                double size = index == 1 ? Math.Pow(30, plan.Round - 1) : 1;
                float[] w = weights["w"];
                for (int i = 0; i < w.Length; i++)
                {
                    w[i] += (float)(plan.LearningRate * ((size * Math.Sin((index * Weights) + i)) - w[i]));
                }

                weights["bias"][0] *= 0.9f;
                return new RoundSummary(10 + (7 * index), Math.Abs(w[0])) { Accuracy = 1.0 / (2 + index) };
            },
            (weights, _) => new RoundSummary(5 + index, Math.Abs(weights["w"][index]))
        );

    private void DrawTrees()
    {
        _keys["model"] = "trees";
        _keys["max-depth"] = OneOf(2, 3);
        _keys["subsample"] = OneOf(1, 0.7);
        _keys["layout"] = OneOf("masked", "rotating");
    }

    private void DrawTraining(bool hasTables)
    {
        _keys["server-optimizer"] = OneOf(null, "momentum", "adam", "yogi");
        if (hasTables)
        {
            _keys["model"] = OneOf("softmax", "mlp:4");
            _keys["evaluate"] = false;
        }

        int kind = _random.Next(5);
        if (kind == 0)
        {
            _keys["epsilon"] = OneOf(2, 50);
            _keys["unit"] = hasTables ? "record" : "owner";
            if (hasTables)
            {
                // A built-in model takes no server optimiser under an epsilon.
                _keys.Remove("server-optimizer");
            }

            return;
        }

        _keys["lr"] = OneOf(0.1, 0.5);
        if (hasTables)
        {
            _keys["momentum"] = OneOf(0, 0.5);
            _keys["solver"] = "sgd";
        }

        if (kind == 1 && !hasTables)
        {
            string rule = OneOf("median", "trimmed-mean:1", "krum:1", "geometric-median", "centred-clipping", "group-median:3");
            _keys["rule"] = rule;
            _keys["layout"] = rule == "group-median:3" ? "masked" : "plain";
            _keys["k-min"] = rule == "group-median:3" ? 2 : null;
            return;
        }

        _keys["layout"] = OneOf("masked", "rotating");
        _keys["fraction"] = OneOf(1, 0.5, 0.7);
        _keys["evaluate-every"] = OneOf(0, 1, 2);
        if (kind == 2)
        {
            _keys["compress"] = OneOf(8, 16);
        }
        else
        {
            int ring = OneOf(16, 32, 64);
            _keys["ring"] = ring;
            _keys["averaging"] = ring == 16 ? "clipped" : OneOf("exact", "clipped");
        }
    }

    private string Table()
    {
        var rows = Enumerable.Range(0, _random.Next(120, 200)).Select(_ => Row(10 * _random.NextDouble(), 10 * _random.NextDouble()));
        return $"a,b,y\n{string.Concat(rows)}";

        string Row(double a, double b) =>
            string.Create(CultureInfo.InvariantCulture, $"{a:F2},{b:F2},{(a + (4 * _random.NextDouble()) > b + 2 ? "yes" : "no")}\n");
    }

    private T OneOf<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
