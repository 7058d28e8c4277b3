namespace DemoFl.Rounds;

/// <summary>The declaration of the job that proposes a project. The project's other jobs have those of their tasks.</summary>
internal static class ProjectDeclaration
{
    public const string Task = "project";

    public static readonly Declaration Proposal = new(Task, Task, Protection.ByName)
    {
        Title = "The proposal of a project",
        Server = "which owners have approved the project, how they have narrowed it, and the limits that remain",
        Result = "nothing about the data",
        Caveat =
            "In a project, whether a question waits for an owner depends on that owner's rows. Its workspace and kept columns stay at "
            + "the site, but code has computed them, so an answer that uses them can reveal any person's values. The server learns the "
            + "columns' names and types, and whether a site's workspace is full, blocked or outdated.",
    };
}
