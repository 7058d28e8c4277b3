namespace DemoFl.Analytics.Studies;

/// <summary>Newton's method over all sites. A round sums the deviance, score and information of each fit that is under way.</summary>
internal static class NewtonRounds
{
    /// <summary>Takes steps until every fit has converged. If a site withholds its sums, the step is halved and asked again.</summary>
    /// <exception cref="StudyRefusal">A fit is singular or diverges, or one person dominates it.</exception>
    public static async Task IterateAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        study.Sums.BeginFit();
        var unconverged = fits;
        int withheldSteps = 0;
        while (withheldSteps + unconverged.Max(fit => fit.Steps) < NewtonFit.MaxSteps)
        {
            if (!await TryStepAsync(study, unconverged, sumsOf))
            {
                if (!Array.TrueForAll(unconverged, fit => fit.Halve()))
                {
                    throw Dominance.RefusalOf(study);
                }

                withheldSteps++;
                continue;
            }

            unconverged = Array.FindAll(unconverged, fit => fit.Covariance is null);
            if (unconverged is [])
            {
                return;
            }
        }

        throw withheldSteps > 0 ? Dominance.RefusalOf(study) : unconverged[0].Divergence;
    }

    /// <summary>The pooled <see cref="LikelihoodSums"/> of the fits, one after another; empty if a site withholds them.</summary>
    public static Task<double[]> SumAsync(
        Study study,
        NewtonFit[] fits,
        Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf,
        Func<double[], double[]>? redact = null
    )
    {
        int[] lengths = Array.ConvertAll(fits, fit => LikelihoodSums.LengthOf(fit.Columns.Length));
        return Dominance.SumAsync(study, lengths, PartsAt, redact);

        IEnumerable<(double[] Values, RowWeights Weights)> PartsAt(StudyRows rows)
        {
            foreach (var fit in fits)
            {
                var sums = sumsOf(rows, fit);
                yield return (sums.Values, sums.Weights);
            }
        }
    }

    /// <summary>Takes one step of every fit; false if a site withheld its sums.</summary>
    private static async Task<bool> TryStepAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        if (study.Analysis.HidesCrossProducts)
        {
            return await TryHiddenStepAsync(study, fits.Single(), sumsOf);
        }

        double[] sums = await SumAsync(study, fits, sumsOf);
        if (sums is [])
        {
            return false;
        }

        int start = 0;
        foreach (var fit in fits)
        {
            int end = start + LikelihoodSums.LengthOf(fit.Columns.Length);
            fit.Step(new LikelihoodSums(fit.Columns.Length, sums[start..end]));
            start = end;
        }

        return true;
    }

    /// <summary>The coordinator takes the step as it decodes the sums, and stores only the new iterate. Replays restore that.</summary>
    private static async Task<bool> TryHiddenStepAsync(Study study, NewtonFit fit, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        double[] iterate = await SumAsync(study, [fit], sumsOf, sums => fit.StepAndSave(new LikelihoodSums(fit.Columns.Length, sums)));
        if (iterate is [])
        {
            return false;
        }

        fit.Restore(iterate);
        return true;
    }
}
