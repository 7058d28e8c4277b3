namespace DemoFl.Cli.Tests.Python;

/// <summary>A theory that is skipped unless these Python modules import.</summary>
internal sealed class PythonTheoryAttribute : TheoryAttribute
{
    public PythonTheoryAttribute(params string[] modules) => Skip = new PythonFactAttribute(modules).Skip;
}
