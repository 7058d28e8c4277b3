using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Looks for a generator that all sites seed alike, so that they draw the same numbers. That is meant if the draws change the result and it
/// still adds up, as with one random projection for all rows. It is refused if it alone makes a summed entry differ from its value on the
/// pooled rows. Anything else is only a suspicion, since a seed may also just make a site's own fit repeatable.
/// </summary>
internal static class SeedCheck
{
    private const string Remedy =
        "Use the site's own generator: demofl.rng(seed) in Python, set.seed(site_seed(seed)) in R, or SiteFunctions.CreateRandom(seed) "
        + "in C#.";

    /// <summary>For a function of a table.</summary>
    /// <exception cref="SampleFailedException">The shared draws change a total.</exception>
    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public static async Task RunAsync(Trials trials, MarkedFunction mark, IReadOnlyList<SplitResults> splits)
    {
        var seeded = splits.Select(split => new SeededTrial(split.Whole, split.SharedSeeds));
        await JudgeAsync(trials, seeded, AddsUp, isSum: name => !mark.IsReleased && !mark.IsBySite(name));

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
            await JudgeAsync(trials, [new SeededTrial(trial, shared)], addsUp: _ => false, isSum: _ => false);
        }
    }

    private static async Task JudgeAsync(
        Trials trials,
        IEnumerable<SeededTrial> seeded,
        Func<string, bool> addsUp,
        Func<string, bool> isSum
    )
    {
        bool hasEffect = false;
        bool isOwn = false;
        foreach (var (trial, shared) in seeded.Where(one => one.Shared is not []))
        {
            var salted = await trials.RunAsync(trial.Run with { Salt = 1, SaltedSeeds = shared });
            string[] drawn = salted?.Entries.DifferingFrom(trial.Entries, ResultEntry.Tight) ?? [];
            if (!drawn.All(addsUp))
            {
                await RefuseIfOnlySharedAsync(trials, trial, [.. drawn.Where(name => isSum(name) && !addsUp(name))]);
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

    /// <summary>An entry that also has draws of the site's own cannot add up, whatever the shared ones do.</summary>
    private static async Task RefuseIfOnlySharedAsync(Trials trials, Trial trial, string[] sums)
    {
        if (sums is [] || await trials.RunAsync(trial.Run with { Site = "another site" }) is not { } elsewhere)
        {
            return;
        }

        string[] names = [.. sums.Except(elsewhere.Entries.DifferingFrom(trial.Entries, ResultEntry.Tight))];
        if (names is not [])
        {
            string entries = ResultEntries.Describe(trials.Function, names);
            string text = $"Every site has the same seed for {entries}, so the sites' draws are not independent. {Remedy}";
            throw Mistake.Refusal(Mistake.SameSeed, text);
        }
    }

    private static void Warn(string function)
    {
        string text =
            $"{function} gives its random generator the same seed at every site. If the sites must draw independently, as for a bootstrap "
            + $"or an imputation, its result is wrong. {Remedy}";
        DiagnosticSink.Report(FunctionCodes.SameSeed.Of(function, text));
    }

    /// <summary>A trial, and those of its seeds that every site would set.</summary>
    private sealed record SeededTrial(Trial Trial, string[] Shared);
}
