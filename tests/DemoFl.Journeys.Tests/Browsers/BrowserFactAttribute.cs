namespace DemoFl.Tests;

/// <summary>A test in the machine's own Chromium; nothing is downloaded for it.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute() => Skip = Chromium.Path is null ? "There is no Chromium on PATH; scripts/test-deps --chromium installs it." : null;
}
