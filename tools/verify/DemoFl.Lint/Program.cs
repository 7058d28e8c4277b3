using DemoFl.Lint;
using Microsoft.CodeAnalysis.CSharp;

// Checks the C# files that the arguments name. With --dense first, it instead prints each file's share of dense lines.
bool showsShares = args is ["--dense", ..];
int status = 0;
foreach (string path in args.Skip(showsShares ? 1 : 0))
{
    var root = CSharpSyntaxTree.ParseText(File.ReadAllText(path)).GetRoot();
    if (showsShares)
    {
        var tokensByLine = Density.TokensByLine(root);
        int[] dense = [.. tokensByLine.Keys.Where(line => tokensByLine[line] >= Density.DenseLine)];
        double percent = 100.0 * dense.Length / tokensByLine.Count;
        Console.WriteLine($"{path}: {dense.Length} of {tokensByLine.Count} lines of code, {percent:F1} %: {string.Join(' ', dense)}");
        continue;
    }

    // A test's statements list its cases, and are read once.
    bool isTest = path.StartsWith("tests/", StringComparison.Ordinal);
    foreach (var finding in PlainCode.Check(root).Concat(isTest ? [] : Density.Check(root)))
    {
        Console.WriteLine($"{path}:{finding.Line}: {finding.Message}");
        status = 1;
    }
}

return status;
