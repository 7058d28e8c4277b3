namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Every field against the schemas of the Kubernetes API and of the Prometheus operator.</summary>
[Long]
public sealed class ManifestTypeTests
{
    [SchemaTheory]
    [InlineData("local")]
    [InlineData("production")]
    [InlineData("servers")]
    [InlineData("institution")]
    public async Task Overlay_EveryField_IsOneOfTheApi(string name)
    {
        var (exitCode, output, error) = await Schemas.CheckAsync((await Overlay.RenderAsync(name)).Text);
        Assert.True(exitCode == 0, output + error);
    }

    [SchemaTheory]
    [InlineData("readOnlyRootFilesystem", "readonlyRootFilesystem", "there is no field /spec/template/spec/containers/0/securityContext/readonlyRootFilesystem")]
    [InlineData("replicas: 1\n", "replicas: one\n", "/spec/replicas must be integer")]
    [InlineData("OnRootMismatch", "OnMismatch", "/securityContext/fsGroupChangePolicy must be equal to one of the allowed values")]
    [InlineData("    name: state\n", "    nam: state\n", "/volumeMounts/0 must have required property name")]
    public async Task Overlay_WithAMistake_IsToldSo(string right, string wrong, string complaint)
    {
        string text = (await Overlay.RenderAsync("local")).Text;
        Assert.Contains(right, text, StringComparison.Ordinal);
        var (exitCode, output, _) = await Schemas.CheckAsync(text.Replace(right, wrong, StringComparison.Ordinal));
        Assert.Equal(1, exitCode);
        Assert.Contains(complaint, output, StringComparison.Ordinal);
    }
}
