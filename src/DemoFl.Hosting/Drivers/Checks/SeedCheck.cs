using DemoFl.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Looks for a generator that all sites seed alike, so that they draw the same numbers. That is meant if the draws change the result and it
/// still adds up, as with one random projection for all rows.
/// </summary>
internal static class SeedCheck
{
    /// <summary>For a function of a table.</summary>
    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public static async Task RunAsync(Trials trials, IReadOnlyList<SplitResults> splits)
    {
        var seeded = splits.Select(split => new SeededTrial(split.Whole, split.SharedSeeds));
        await JudgeAsync(trials, seeded, AddsUp);

        bool AddsUp(string name)
        {
            var cells = splits.SelectMany(split => split.CellsOf(name));
            return !trials.Fresh.IsReleased && cells.All(cell => cell.AddsUp);
        }
    }

    /// <summary>For a function that reads its own data. A seed may follow from that data, unless it is one of the arguments.</summary>
    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public static async Task RunAsync(Trials trials)
    {
        var numbers = trials.Fresh.Arguments.Items.Values.OfType<ArrayValue>().Where(argument => argument.Dimensions is []);
        string?[] given = [.. numbers.Select(number => number.TextAt(0))];
        if (given is [])
        {
            return;
        }

        if (await trials.RunAsync(trials.Fresh with { WatchesSeeds = true }) is { } trial)
        {
            string[] shared = Array.FindAll(trial.Seeds, given.Contains);
            await JudgeAsync(trials, [new SeededTrial(trial, shared)], addsUp: _ => false);
        }
    }

    private static async Task JudgeAsync(Trials trials, IEnumerable<SeededTrial> seeded, Func<string, bool> addsUp)
    {
        bool hasEffect = false;
        bool isOwn = false;
        foreach (var (trial, shared) in seeded.Where(one => one.Shared is not []))
        {
            var salted = await trials.RunAsync(trial.Run with { Salt = 1, SaltedSeeds = shared });
            string[] drawn = salted?.Entries.DifferingFrom(trial.Entries, ResultEntry.Tight) ?? [];
            if (!drawn.All(addsUp))
            {
                Warn(trials.Function);
                return;
            }

            hasEffect |= drawn is not [];
            isOwn |= trial.OwnSeeds.Intersect(shared).Any();
        }

        // The sample may lack the rows for which the function draws. A library, however, often takes a seed that it does not need.
        if (isOwn && !hasEffect)
        {
            Warn(trials.Function);
        }
    }

    private static void Warn(string function)
    {
        string text =
            $"{function} gives its random generator the same seed at every site, so the sites' draws are not independent, and a variance "
            + "that is estimated from them is wrong. Use the site's own generator: demofl.rng(seed) in Python, set.seed(site_seed(seed)) "
            + "in R, or SiteFunctions.CreateRandom(seed) in C#.";
        DiagnosticSink.Report(FunctionCodes.SameSeed.Of(function, text));
    }

    /// <summary>A trial, and those of its seeds that every site would set.</summary>
    private sealed record SeededTrial(Trial Trial, string[] Shared);
}
