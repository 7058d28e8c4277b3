using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests;

/// <summary>Errors/messages.md names exit codes that the program uses, and leaves out no message of the sources.</summary>
public sealed class ErrorTableTests
{
    /// <summary>Messages that no input of a person leads to, and those of which a longer one in the table says more.</summary>
    private static readonly string[] Elsewhere =
    [
        // The reason that another message gives.
        "it ends early, or something else follows it",

        // These need Parquet files or gigabytes of data: tested beside their readers.
        "give all part files the same columns", "exceeds the limit on unpacked size", "rows; use a sample of it",
        "no file of a run reaches 8 GiB", "it has 8 GiB or more",

        // Settings of the library, which the job's own ranges are within.
        "Epochs is", "BatchSize is", "LearningRate is", "Momentum is", "WeightDecay is", "Proximal is",

        // What a node's log says of a round that its data or the server's question are no good for; the node goes on.
        "is neither a number nor missing", "The histogram query is invalid", "The statistics query is invalid", "The regression query is invalid",

        // Of a journal whose checksums are right and whose content is not: tested beside its reader.
        "The stored group assignment is invalid",

        // Of a run's folder while the run goes on, which the command that shows it has waited for.
        "has no statistics yet", "has no regression yet",

        // Limits beyond two billion values, a million tokens or a thousand runs, and a server that is not DemoFl's or lies: tested beside their code.
        "are more than", "there are more than", "the table has more than", "redemptions. Remove", "a file has at most", "runs in this process's life",
        "in the middle of the join", "signing key is not a P-256", "signs with a key that the roster", "The server broke the protocol",
        "which offers an invalid roster",

        // Of a roster that its organiser has signed with another program.
        "' is too short.", "A person has an unknown role",

        // A node's own output about a job's code or its record of calls; the node goes on.
        "The reply is no regular file", "The job's table is malformed", "is missing. Stop the node, and restore the file",

        // Of a file that only a node writes: tested with that node's reader.
        "held-out split",

        // The causes that a call's failure gives for a refused argument: tested beside their check.
        "it is not one text", "another type or shape", "to get its default", "a text is missing", "it has the number", "' is not plain; ",
        "the label or key", "characters in a formula", "begin with a bracket", "its brackets are nested", "is a range of numbers",
        "is no column of the table", "is not allowed there", "must use a column, and have no name",

        // Of a kept function's result, which only a driver with Python or R has, and of a server that lies: tested beside their layout.
        "A kept function returns", "cannot name a kept column", "' cannot be kept.", "under different versions",
        "keeps columns, so its job",

        // Needs a runner of another release.
        "The reply has an unknown warning",

        // Only a C# program can give functions: tested with its calls.
        "C# functions",

        // Of a value or a call that DemoFl's own drivers never write, and of a server that lies: tested beside their readers.
        "it ends early", "a tag is unknown", "a name occurs twice", "an array has more than", "an array's type is unknown",
        "a column's kind is unknown",
        "the labels do not fit their axis", "a name is missing", "a length is negative", "parts; use arrays", " was expected.",
        "is no SHA-256", "' is no integer from", "The layout of an array is malformed", "The value has ", "are allowed. Split the call",
        "Only a released function takes arguments by site", "A summed function returns arrays", "the answer to another call",

        // Needs an account without a home folder.
        "has no folder for profiles",

        // Needs a server of an earlier release.
        "cannot download, resume, retry or delete jobs", "release has no projects",

        // Of a project that is very large, or has outlived its last day.
        "are larger than 1 MiB. Remove unused", "too long together with the project's cohort", "Propose it again with a later end",

        // Of a file that was changed while a process runs, which goes on with what it was before.
        "is signed now. Restart", "is ignored. ", "lists nobody any more", "has no certificate that may sign others",

        // Files that a command makes are checked for before; two writers at one moment get this.
        "exists already and is not overwritten. Move it away first.",

        // What the file system says of a file that is there and cannot be read.
        "cannot be read: ", "The server process ended early, with exit code", "the token is in the file already", "the token is redeemed already",
        "must be an http:// or https:// address",
    ];

    [Fact]
    public void Table_EveryRow_NamesAnExitCodeThatIsThere()
    {
        int[] codes = [.. typeof(ExitCode).GetFields().Select(f => (int)f.GetRawConstantValue()!)];
        Assert.NotEmpty(ErrorTable.Rows);
        Assert.All(ErrorTable.Rows, row => Assert.Contains(row.ExitCode, codes));
        Assert.Equal(ErrorTable.Rows.Count, ErrorTable.Rows.DistinctBy(r => r.Message).Count());
    }

    [Fact]
    public void Sources_EveryMessageOfARefusal_IsInTheTable()
    {
        var messages = MessageSources.All().ToArray();
        Assert.True(messages.Length > 150, $"Only {messages.Length} messages were found: the sources are not read as they are written.");
        string[] missing = [.. messages.Where(m => !Elsewhere.Any(e => m.Message.Contains(e, StringComparison.Ordinal)) && !IsListed(m.Message))
            .Select(m => $"{m.Place}: {m.Message.Replace('\0', '*')}")];
        Assert.True(missing.Length == 0, $"Not in Errors/messages.md:\n{string.Join('\n', missing)}");
    }

    /// <summary>Whether one row has all words of a message, in their order.</summary>
    private static bool IsListed(string message)
    {
        string[] words = [.. message.Split('\0').Select(w => w.Trim(' ')).Where(w => w.Any(char.IsLetter))];
        var pattern = new Regex(string.Join(".*", words.Select(Regex.Escape)), RegexOptions.None, Timeouts.Hang);
        return words.Length == 0 || ErrorTable.Rows.Any(r => pattern.IsMatch(r.Message));
    }
}
