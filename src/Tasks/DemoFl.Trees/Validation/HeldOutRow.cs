namespace DemoFl.Trees;

/// <summary>A held-out row under the current model.</summary>
/// <param name="Margins">One for each output.</param>
/// <param name="Target">The class index or the regression target.</param>
/// <param name="Weight">Its value in the job's <c>row-weights</c>.</param>
internal readonly record struct HeldOutRow(float[] Margins, float Target, float Weight = 1);
