namespace DemoFl.Rounds.Functions;

/// <summary>A kind of reason for which a site gives no result. Its code is all that the server and the analyst learn of it.</summary>
/// <param name="Code">The name in a party's decline and in a driver's error.</param>
/// <param name="Text">Completes "At north, ...", with the remedy.</param>
internal sealed record CallFault(string Code, string Text)
{
    public static readonly CallFault Exception = new(
        "exception",
        "the function raised an error. Its details stay with the site's owner, and a rehearsal prints them"
    );

    public static readonly CallFault UnknownFunction = new(
        "unknown-function",
        "there is no such function of that kind. Check its name and its mark"
    );

    public static readonly CallFault BadArguments = new("bad-arguments", "the function does not take these arguments");

    public static readonly CallFault BadResult = new(
        "bad-result",
        "the function's result cannot be sent. Return numbers and arrays, or from a released function a table with short texts"
    );

    public static readonly CallFault Layout = new(
        "layout",
        "the result has other names, shapes or labels than expected. They must not depend on a site's rows, so group only by the "
            + "schema's categories, and keep the empty ones"
    );

    public static readonly CallFault NotFinite = new(
        "not-finite",
        "the result has NaN or an infinite number. Handle missing values and empty groups in the function"
    );

    public static readonly CallFault Infinite = new(
        "infinite",
        "a kept column has an infinite number, as after a division by zero or a logarithm of zero. Return a missing value for such rows"
    );

    public static readonly CallFault NotInteger = new(
        "not-integer",
        "the result has a fraction where integers are expected. Make that array a float in every case"
    );

    public static readonly CallFault Overflow = new("overflow", "the result has a number that is too large to be summed. Scale it down");

    public static readonly CallFault TooManyRows = new(
        "too-many-rows",
        "the table has more rows than the function's max_rows, or than the job's released-rows"
    );

    public static readonly CallFault Timeout = new("timeout", "the function did not finish within the job's call-deadline");

    public static readonly CallFault TimeLimit = new(
        "time-limit",
        "the function did not finish within the time limit of the site's cluster. Divide the work, or ask its owner to raise slurm.time"
    );

    public static readonly CallFault Crashed = new("crashed", "the function's process ended, perhaps for lack of memory");

    public static readonly CallFault Limit = new(
        "limit",
        "the call would exceed the job's max-calls or max-numbers. Open a new job with higher limits"
    );

    public static readonly CallFault DataChanged = new("data-changed", "the data has changed since the job began. Open a new job");

    public static readonly CallFault ServiceUnreachable = new(
        "service-unreachable",
        "the site's data service cannot be reached. Its owner has the cause. Repeat the call once the service is back"
    );

    public static readonly CallFault NoSiteArguments = new(
        "no-site-arguments",
        "the call has arguments by site, but none under this site's name"
    );

    public static readonly CallFault NotRepeatable = new(
        "not-repeatable",
        "the function has given another result than for the same call before the job was stopped, and the difference could reveal this "
            + "site's part. Draw random numbers from the site's generator, with a seed as an argument, or open a new job"
    );

    public static readonly CallFault ChainedAssignment = new(
        "chained-assignment",
        "the function has a chained assignment, which pandas there does not apply to the table. Assign in one step, as in "
            + "table[\"x\"] = table[\"x\"].fillna(0)"
    );

    public static readonly IReadOnlyList<CallFault> All =
    [
        Exception,
        UnknownFunction,
        BadArguments,
        BadResult,
        Layout,
        NotFinite,
        Infinite,
        NotInteger,
        Overflow,
        TooManyRows,
        Timeout,
        TimeLimit,
        Crashed,
        Limit,
        DataChanged,
        ServiceUnreachable,
        NoSiteArguments,
        NotRepeatable,
        ChainedAssignment,
    ];

    /// <summary>The fault with this code. An unknown code counts as an exception.</summary>
    public static CallFault Named(string code) => All.FirstOrDefault(fault => fault.Code == code) ?? Exception;

    /// <summary>The refusal with which a party declines the call's round. It leaves the job open.</summary>
    public Learning.NoAnswerException ToRefusal() => new(Code) { Cause = Protocol.DeclineCause.CallFailed };
}

/// <summary>A site function has given no usable result.</summary>
/// <param name="fault">The kind.</param>
/// <param name="detail">The details, which may quote data. They are for the owner, or for the analyst if the data is her own.</param>
internal sealed class CallFaultException(CallFault fault, string detail) : Exception(fault.Code)
{
    public CallFault Fault => fault;

    /// <summary>It is not in the message, so that no log gets it by accident.</summary>
    public string Detail => detail;
}
