using System.Globalization;
using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.V1;

namespace DemoFl.Hosting.Drivers;

/// <summary>Holds the analyst's keys and files against her code, and against the job that she resumes.</summary>
internal static class DrivenKeys
{
    /// <summary>The job with <c>released</c>, <c>released-rows</c> and <c>argument-rules</c> as the code's marks have them.</summary>
    /// <exception cref="CliException">No function is marked, or the key contradicts the marks.</exception>
    public static JobValues WithReleased(JobValues values, IReadOnlyList<MarkedFunction>? marks)
    {
        if (marks is null)
        {
            return values;
        }

        if (marks.Count == 0)
        {
            throw new CliException("The job has no site function. Mark each function that the driver calls as summed or released.");
        }

        values = DrivenRules.Apply(values, marks);
        string[] marked = [.. marks.Where(mark => mark.IsReleased).Select(mark => mark.Name).Order(StringComparer.Ordinal)];
        string text = marked is [] ? QueryKey.None : string.Join(',', marked);
        if (values.IsGiven(FunctionKeys.Released.Key) && !ReleasedIn(values.Texts).SetEquals(marked))
        {
            throw new CliException(
                $"released is {values.Texts[FunctionKeys.Released.Key]}, but the functions that are marked as released are: {text}. "
                    + "Leave the key out, and it is filled in."
            );
        }

        values = values.With(FunctionKeys.Released, text)!;
        if (marked is [] || values.IsGiven(FunctionKeys.ReleasedRows.Key))
        {
            return values;
        }

        int rows = marks.Where(mark => mark.IsReleased).Max(mark => mark.MaxRows);
        return values.With(FunctionKeys.ReleasedRows, $"{Math.Clamp(rows, 1, ResultLayout.MaxNumbers)}")!;
    }

    public static HashSet<string> ReleasedIn(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault(FunctionKeys.Released.Key, QueryKey.None) is not QueryKey.None and var names
            ? [.. names.Split(',', StringSplitOptions.TrimEntries)]
            : [];

    public static int ReleasedRowsIn(IReadOnlyDictionary<string, string> settings) =>
        int.TryParse(settings.GetValueOrDefault(FunctionKeys.ReleasedRows.Key), CultureInfo.InvariantCulture, out int rows)
            ? rows
            : ReleasedLayout.DefaultMaxRows;

    /// <summary>
    /// The settings of an existing job, with the analyst's paths for the files that she names. Any other path in them comes from the
    /// server, and must not be read.
    /// </summary>
    /// <exception cref="CliException">A key, a file or the name differs from the job's, or its schema is needed.</exception>
    public static JobValues Of(JobEntry job, DriverOptions options)
    {
        var given = options.GivenKeys();
        var values = SubmittedExpressions.Apply(options.Read(job.Settings)).WithStoredExpressions();
        foreach (string key in given.Keys.Order(StringComparer.Ordinal))
        {
            RequireSame(job, values, key);
        }

        if (options.Name is { } name && name != job.Name)
        {
            throw Difference(job, "--name", name, job.Name);
        }

        bool runsFunctions = CodeKey.IsSetIn(given) || options.Functions is not null;
        if (runsFunctions && values.HasSchema && !given.ContainsKey(JobInput.Schema.Key))
        {
            throw new CliException(
                $"Job {job.Number} has a schema, which its functions need on this machine too. Set schema to that file."
            );
        }

        // A program that has lost its filter would present the totals of the job's cohort as those of all rows.
        foreach (var setting in CohortKeys.Settings.Where(setting => runsFunctions && !given.ContainsKey(setting.Key)))
        {
            if (job.Settings.GetValueOrDefault(setting.Key, setting.Default) is var stored && stored != setting.Default)
            {
                throw Difference(job, setting.Key, setting.Default, stored);
            }
        }

        return values;
    }

    private static void RequireSame(JobEntry job, JobValues values, string key)
    {
        string own = values.Texts[key];
        string stored = job.Settings.GetValueOrDefault(key, JobSettings.Named(key).Default);
        if (values.Inputs.FirstOrDefault(file => file.Input.Key == key) is ({ } input, { } path))
        {
            if (job.Inputs.FirstOrDefault(file => file.Name == input.Name)?.Sha256 != input.Describe(path).Sha256)
            {
                throw new CliException(
                    $"{path} is not the {key} that job {job.Number} was opened with. Restore that version, or open a new job."
                );
            }

            return;
        }

        if (key == FunctionKeys.Released.Key ? !ReleasedIn(values.Texts).SetEquals(ReleasedIn(job.Settings)) : own != stored)
        {
            throw Difference(job, key, own, stored);
        }
    }

    private static CliException Difference(JobEntry job, string key, string own, string stored) =>
        new($"{key} is {own}, but job {job.Number} was opened with {TextTable.Printable(stored)}. Set it back, or open a new job.");
}
