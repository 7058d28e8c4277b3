namespace DemoFl.Jobs.Tests;

/// <summary>Jobs of an external model that starts at zero, made from settings as a user gives them.</summary>
internal static class ExternalJob
{
    /// <summary>The model has the tensors t0, t1 and so on, of two values each.</summary>
    public static Job Of(int tensors, params string[] settings)
    {
        using var folder = new TemporaryFolder();
        var layout = new ParameterLayout(Enumerable.Range(0, tensors).Select(t => new TensorShape($"t{t}", [2])));
        Safetensors.Write(folder["start"], layout, new float[layout.Length]);
        string[] usual = ["model=external", "evaluate=false", "parties=3", "election-window=0ms", "heartbeat=30s"];
        return JobFactory.Make(JobFile.Read(null, [.. usual, $"start={folder["start"]}", .. settings]));
    }
}
