namespace DemoFl.Learning;

/// <summary>
/// The bins, row draws, fixed-point scales and metrics of a run on tables. The run's first round fixes the method, and its state records
/// it. The coordinator offers both through <see cref="Protocol.SubjectQuestion.Release3Terms"/>, which differ in vector length.
/// </summary>
internal enum TableMethod
{
    /// <summary>Fixed grids and scales: for a run that release 3 or earlier began, or that begins with one of its nodes.</summary>
    Release3,

    /// <summary>Grids and scales that follow the data.</summary>
    Adaptive,
}
