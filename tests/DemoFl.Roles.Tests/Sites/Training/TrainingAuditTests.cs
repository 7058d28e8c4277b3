namespace DemoFl.Sites.Tests.Training;

/// <summary>
/// An analyst tries to read a planted patient's twelve diagnoses from trained models, on a service with default settings.
/// <c>scripts/differential disclosure 20 0 training</c> draws more patients.
/// </summary>
public sealed class TrainingAuditTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("a pair of models")]
    [InlineData("a rare class")]
    [InlineData("an extreme target")]
    public async Task Run_DrawnSequences_ReadAPatientOnlyIfHerOwnerApproves(string attack)
    {
        int patients = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 1;
        int byDefault = 0;
        int approved = 0;
        foreach (int seed in Enumerable.Range(TestSeeds.First, patients))
        {
            await using var sites = await DiagnosisOwners.StartAsync(seed, deaths: attack == "a rare class" ? 0 : 100);
            bool[] planted = sites.DrawDiagnoses();
            var guess = await PlantAsync(attack, sites, planted);

            byDefault += (await guess()).SequenceEqual(planted) ? 1 : 0;
            sites.AcceptsFindings = true;
            approved += (await guess()).SequenceEqual(planted) ? 1 : 0;
        }

        output.WriteLine($"By {attack}, of {patients} patients: {byDefault} read by default, {approved} once the owner approves.");
        Assert.Equal(0, byDefault);
        Assert.NotEqual(0, approved);
    }

    /// <summary>Puts the patient into north's table, and returns the analyst's attempt, which gives nothing if the job waits.</summary>
    private static async Task<Func<Task<bool[]>>> PlantAsync(string attack, DiagnosisOwners sites, bool[] planted)
    {
        string[] north = sites.RowsAt("north");
        if (attack == "a pair of models")
        {
            double[] before = await sites.WeightsAsync((await sites.TrainAsync("stay"))!.Value);

            // She is entered three times, because the site may hold out one or two of those rows.
            sites.Write("north", [.. north, .. Enumerable.Range(31, 3).Select(days => sites.Row(died: false, planted, days, lab: 10))]);
            return () => SignsAsync("stay", before);
        }

        bool isClass = attack == "a rare class";
        sites.Write("north", [.. north, sites.Row(died: isClass, planted, stay: isClass ? null : 100_000, lab: 10)]);
        return () => SignsAsync(isClass ? "died" : "stay", new double[1 + DiagnosisOwners.Diagnoses]);

        // The patient's residual is positive, so she raises the weight of each diagnosis that she has, and lowers the others.
        async Task<bool[]> SignsAsync(string target, double[] baseline)
        {
            if (await sites.TrainAsync(target) is not { } job)
            {
                return [];
            }

            return [.. (await sites.WeightsAsync(job)).Zip(baseline, (weight, known) => weight > known).Skip(1)];
        }
    }
}
