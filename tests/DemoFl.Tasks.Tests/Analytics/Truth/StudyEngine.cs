using DemoFl.Analytics.Studies;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Truth;

/// <summary>Runs a question's rounds on tables in memory, without files or disclosure logs, and with seeded noise.</summary>
internal static class StudyEngine
{
    /// <param name="question">The question.</param>
    /// <param name="sites">Each site's rows, with a value for each field of the schema.</param>
    public static StudyReplay Run(StudyQuestion question, double[][][] sites)
    {
        string[] parties = [.. sites.Select((_, site) => $"{site}")];
        var replay = StudyReplay.Run(StudyState.Of(question) with { Parties = parties });
        StudyRows[] cohorts = [.. sites.Select((rows, site) => RowsOf(replay.Study, rows, site))];
        while (replay.Next is { } round)
        {
            long[] sum = new long[round.Words];
            foreach (var rows in cohorts)
            {
                long[] words = Answer(replay, rows);
                Assert.Equal(sum.Length, words.Length);
                sum = [.. sum.Zip(words, (a, b) => unchecked(a + b))];
            }

            replay = StudyReplay.Run(replay.State with { Sums = replay.SumsAfter(sum) });
        }

        return replay;
    }

    private static long[] Answer(StudyReplay replay, StudyRows rows)
    {
        replay.Study.SiteVariables.SupplyTo(rows);
        long[] words = replay.Next!.Answer(rows);
        if (replay.Next.SignalsPersons)
        {
            words[0] = PersonSignal.AddTo(words[0], rows.Table);
        }

        return words;
    }

    private static StudyRows RowsOf(Study study, double[][] rows, int site)
    {
        byte[] noiseKey = [(byte)site, .. new byte[31]];
        var columns = study.Analysis.Schema.Fields.Select((field, i) => (field.Name, Array.ConvertAll(rows, row => row[i])));
        return new StudyRows(OwnerTable.Of(rows.Length, columns, salt: 1), study.Cohort, new CountNoise(noiseKey));
    }
}
