using DemoFl.Lab.Doctor;

namespace DemoFl.Cli.Configuration;

/// <summary>The findings of a doctor. A check that throws adds a failure, with the given fix.</summary>
internal sealed class FindingList : List<Finding>
{
    public bool Check(string name, string fix, Func<string> check)
    {
        return Check(name, fix, Passed);

        Finding Passed() => Finding.Ok(name, check());
    }

    public bool Check(string name, string fix, Func<Finding> check)
    {
        try
        {
            Add(check());
            return true;
        }
        catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
        {
            return Failed(name, e, fix);
        }
    }

    public async Task CheckAsync(string name, string fix, Func<Task<Finding>> check)
    {
        try
        {
            Add(await check());
        }
        catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
        {
            Failed(name, e, fix);
        }
    }

    public bool Failed(string name, Exception cause, string fix)
    {
        Add(Finding.Fail(name, (cause is CliException ? cause.Message : Refusals.Line(cause)).ReplaceLineEndings(" "), fix));
        return false;
    }
}
