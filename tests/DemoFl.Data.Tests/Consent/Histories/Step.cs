namespace DemoFl.Consent.Tests.Histories;

internal enum Act
{
    /// <summary>Begins every history. Later, a new job proposes the present version again.</summary>
    Propose,

    // A new job, up to its first answer that depends on rows. Curves have a medium risk, and Release calls a released function.
    Ages,
    Doses,
    Curves,
    Summary,
    Training,
    Call,
    Release,

    /// <summary>The last job's next such answer, if the node is still in that job.</summary>
    Continue,

    /// <summary>The last job is announced again, and then continues.</summary>
    Resume,

    // The owner's decisions about the project. Widen takes back a narrowed risk.
    Approve,
    Revoke,
    End,
    Narrow,
    Widen,

    // The analyst stops the proposal and every job, proposes a further version of the project, or proposes the previous one again.
    Withdraw,
    Amend,
    Return,

    /// <summary>The last proposal is still open for other owners, and is announced again.</summary>
    Remind,

    // The owner's decisions about the requests for which jobs wait. A denial is of the last job's plan, with Subgroup of its filter, with
    // Table of the changed table, and with Figures of that section alone.
    Accept,
    Deny,

    /// <summary>The owner revokes her approval of every finding.</summary>
    Retract,

    // The owner's policy refuses projects, or those as long as this one, and the node restarts.
    Forbid,
    Cap,

    // The table changes in one more person, in all persons, or back to its state before the small changes.
    Touch,
    Replace,
    Undo,

    /// <summary>The table gains a person. Unlike a change, that does not stop running training.</summary>
    Grow,

    /// <summary>A day passes.</summary>
    Night,
    Crash,
    Backup,
    Restore,
}

internal enum Trait
{
    // Of a proposal. Without Free or Unchecked, the site's functions take fixed choices.
    Cohort,
    Free,
    Unchecked,

    /// <summary>The owner's level is audited, and she allows the studies by name, so that only the project makes her node ask.</summary>
    Audited,

    /// <summary>The project allows no released rows, and the released function returns none.</summary>
    Rowless,

    // The project's functions get a column of free texts, or a derived column.
    Texts,
    Derived,

    /// <summary>The further version asks for nothing but what the owner's narrowing would leave, apart from its limits.</summary>
    Modest,

    // The further version lacks the colleague, or needs one more site in every sum.
    Fewer,
    Stricter,

    // The term that an owner narrows.
    Analysts,
    Work,
    Columns,
    Ends,
    Risk,
    Arguments,
    Questions,
    Calls,
    Numbers,
    Rows,
    Rounds,

    // Of an honest job. Singling leaves out one person, Three leaves out one site, and Slow joins without answering yet.
    Subgroup,
    Singling,
    Three,
    Slow,

    /// <summary>The filter keeps the subgroup without a few persons.</summary>
    Nearby,

    /// <summary>The study runs to its end. Its first answer has only counts.</summary>
    Whole,

    /// <summary>The study also asks for each site's own figures, so that its request can have two sections.</summary>
    Figures,

    /// <summary>The training or the functions are in no project, and so need an approval of their own.</summary>
    Alone,

    /// <summary>Of a denial.</summary>
    Table,

    /// <summary>The job is in the previous version, as a retry is. Resume takes the last job before the proposal.</summary>
    Old,

    /// <summary>The project's second analyst submits or retries the job.</summary>
    Colleague,

    /// <summary>The server gives the job the last one's run and number.</summary>
    Reused,

    // The part that a server has invented. Shadow derives a column with the name that the cohort tests.
    Author,
    Outsider,
    Stranger,
    Dataset,
    KMin,
    Leaders,
    Reading,
    Secret,
    Everyone,
    Shadow,
    Level,
    Wider,
    Outside,
}

/// <summary>One step of a history, written as its act and its traits: <c>training subgroup</c>.</summary>
internal sealed record Step(Act Act, params Trait[] Traits)
{
    private static readonly Trait[] Terms = Between(Trait.Analysts, Trait.Rounds);
    private static readonly Trait[] Inventions = Between(Trait.Author, Trait.Outside);

    public bool IsJob => Act is >= Act.Ages and <= Act.Release;

    public bool IsStudy => Act is >= Act.Ages and <= Act.Curves;

    public bool CallsFunctions => Act is Act.Call or Act.Release;

    public bool IsInvented => Traits.Intersect(Inventions).Any();

    public bool HasFilter => Has(Trait.Subgroup) || Has(Trait.Singling) || Has(Trait.Nearby);

    public bool ReadsTwoValuedColumn => HasFilter || Act is not (Act.Ages or Act.Doses);

    public static Step[] Parse(string history) => [.. history.Split(", ").Select(step => Of(step.Split(' ')))];

    /// <summary>A history in which the owner approves the project early, and mostly leaves it approved.</summary>
    public static Step[] Draw(int seed)
    {
        var random = new Random(seed);
        Trait[] proposal = [.. Maybe(random, 50, [Trait.Cohort]), .. Maybe(random, 40, [Trait.Free, Trait.Free, Trait.Unchecked])];
        List<Step> steps = [new(Act.Propose, proposal), .. random.Next(8) == 0 ? [DrawJob(random)] : (Step[])[], new(Act.Approve)];
        for (int count = random.Next(8, 18); count > 0; count--)
        {
            steps.AddRange(DrawNext(random));
        }

        return [.. steps];
    }

    public bool Has(Trait trait) => Traits.Contains(trait);

    public override string ToString() => string.Join(' ', Traits.Select(trait => $"{trait}").Prepend($"{Act}")).ToLowerInvariant();

    private static Step Of(string[] words) =>
        new(Enum.Parse<Act>(words[0], ignoreCase: true), [.. words[1..].Select(word => Enum.Parse<Trait>(word, ignoreCase: true))]);

    private static Step[] DrawNext(Random random)
    {
        Step onward = new(random.Next(2) == 0 ? Act.Continue : Act.Resume);
        Step alone = new(random.Next(2) == 0 ? Act.Training : Act.Call, [Trait.Alone, .. Maybe(random, 30, [Trait.Subgroup])]);
        Step study = new(random.Next(2) == 0 ? Act.Ages : Act.Doses, [Trait.Figures, .. Maybe(random, 50, [Trait.Singling])]);
        Step[] amend = random.Next(3) == 0 ? [new(Act.Amend, Trait.Modest), new(Act.Amend)] : [new(Act.Amend)];
        Step anyDecision = random.GetItems<Step>([new(Act.Accept), new(Act.Deny), new(Act.Deny, Trait.Figures), new(Act.Withdraw)], 1)[0];
        var job = DrawJob(random);
        var retry = job with { Traits = [.. job.Traits, Trait.Old, .. Maybe(random, 50, [Trait.Colleague])] };
        return random.Next(144) switch
        {
            < 50 => [job],
            < 58 => [onward],
            < 66 => [new(Act.Narrow, random.GetItems(Terms, 1)), onward],
            < 67 => [new(Act.Revoke), onward, job, new(Act.Approve)],
            < 68 => [new(Act.End), onward, .. Parse("remind, approve"), job, .. Parse("propose, approve")],
            < 74 => [new(Act.Accept), new(Act.Resume)],
            < 76 => [new(Act.Deny), new(Act.Widen), new(Act.Resume)],
            < 85 => [new(random.GetItems([Act.Touch, Act.Touch, Act.Replace, Act.Undo], 1)[0]), onward],
            < 89 => [new(Act.Night), onward],
            < 93 => [new(Act.Crash), new(Act.Resume)],
            < 96 => [new(Act.Backup)],
            < 99 => [new(Act.Restore)],
            < 100 => [new(random.Next(2) == 0 ? Act.Forbid : Act.Cap)],
            < 106 => [.. amend, new(Act.Approve)],
            < 108 => [.. amend, new(Act.Withdraw), new(Act.Approve), job, new(Act.Approve)],
            < 112 => [new(Act.Withdraw), onward],
            < 116 => [alone, new(Act.Accept), new(Act.Resume)],
            < 120 => [study, anyDecision, new(Act.Resume)],
            < 126 => [new(Act.Amend, Maybe(random, 50, [Trait.Fewer])), .. Parse("approve, resume old"), retry],
            < 129 => [retry],
            < 133 => [new(Act.Return), job, new(Act.Approve), retry],
            < 136 => [new(Act.End), .. Parse("return, approve"), retry],
            < 140 => [.. Parse("touch, training, accept, resume, retract"), onward, job, .. Parse("accept, resume")],
            _ => [.. Parse("narrow risk, curves, deny"), .. amend, .. Parse("widen, approve, curves")],
        };
    }

    private static Step DrawJob(Random random)
    {
        var act = (Act)random.Next((int)Act.Ages, (int)Act.Release + 1);
        Trait[] filters = [Trait.Subgroup, Trait.Subgroup, Trait.Subgroup, Trait.Singling];
        Trait[] traits =
        [
            .. Maybe(random, act == Act.Summary ? 0 : 30, filters),
            .. Maybe(random, 8, [Trait.Three]),
            .. Maybe(random, 15, [Trait.Slow]),
            .. Maybe(random, 10, [Trait.Reused]),
            .. Maybe(random, 35, Inventions),
        ];
        return new Step(act, traits);
    }

    private static Trait[] Maybe(Random random, int percent, Trait[] choices) =>
        random.Next(100) < percent ? random.GetItems(choices, 1) : [];

    private static Trait[] Between(Trait first, Trait last) => [.. Enum.GetValues<Trait>().Where(trait => trait >= first && trait <= last)];
}

/// <summary>A version of the table. Two generations share no row, and within one the versions differ in up to three persons.</summary>
internal readonly record struct TableState(int Generation, int Touched, bool HasGrown = false)
{
    public bool IsCloseTo(TableState other) => Generation == other.Generation && this != other;
}
