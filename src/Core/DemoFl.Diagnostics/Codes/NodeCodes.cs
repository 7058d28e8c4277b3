using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about a node's answers, its owner's consent, and the files by which a host trusts others.</summary>
internal static class NodeCodes
{
    public static readonly DiagnosticCode AnswerFailed = new(
        "answer-failed",
        Owner,
        "A node cannot answer a round or a plan's question, for example because its table is malformed or its trainer has failed. "
            + "The server gets only a category, because the details may quote the data. Failures in the job's later rounds are in the "
            + "node's log.",
        "Fix the cause that the text names. `demofl data check` finds the faults of a table."
    );

    public static readonly DiagnosticCode UpdateNotFinite = new(
        "update-not-finite",
        Owner,
        "With differential privacy per owner, a trainer's update has a NaN or an infinity. It counts as zero, and the server is not told.",
        "Lower the learning rate, and check the data for missing or extreme values."
    );

    public static readonly DiagnosticCode CodeFailed = new(
        "code-failed",
        Owner,
        "A job's own code has failed at this node. The server gets none of its output, which may quote the data.",
        "Read the output on the owner's page, and tell the job's author as much as you may."
    );

    public static readonly DiagnosticCode CodeWithoutSandbox = new(
        "code-without-sandbox",
        Analyst,
        "Bubblewrap cannot start on this machine, so a rehearsal runs the job's code with your own files and network.",
        "To rehearse as the nodes will run it, install bubblewrap on Linux. `demofl doctor` says why it does not start."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CodeDeviceUnusable = new(
        "code-device-unusable",
        Owner,
        "Inside the sandbox, a device of `sandbox-device` cannot be opened, or CUDA finds no GPU. Most scripts then train on the CPU.",
        "Follow the text. Under systemd, the unit needs `PrivateDevices=no`, and before systemd 252 also `ProtectClock=no`."
    );

    public static readonly DiagnosticCode CodeLimitUnenforced = new(
        "code-limit-unenforced",
        Owner,
        "A runtime has a limit on memory, processes or scratch space that this machine cannot enforce.",
        "Do as the warning says, or remove that limit from the runtime."
    );

    public static readonly DiagnosticCode CodeWithoutGpu = new(
        "code-without-gpu",
        Owner,
        "This machine has an NVIDIA GPU, which the sandbox does not show to a job's code.",
        "To offer it, set `sandbox-device` to its device, such as `/dev/nvidia0`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CodeFilesHidden = new(
        "code-files-hidden",
        Owner,
        "A folder for a job's code contains the node's own files, another dataset, or files that are named like keys, sockets or "
            + "disclosure logs. The code cannot see them.",
        "If the code needs one of them, put a copy under another name into the folder."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CodeSent = new(
        "code-sent",
        Analyst,
        "A submission sends these files of the job's code to the server and the owners.",
        "To leave a file out, list it in the folder's `.gitignore`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CodeLeftOut = new(
        "code-left-out",
        Analyst,
        "The folder of a job's code has files that are neither sent nor rehearsed. They are hidden, or a `.gitignore` names them, "
            + "which may be one further up in the same git repository.",
        "If the code needs an ignored file, add the line `!/NAME` to the folder's own `.gitignore`. Rename a hidden one."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CodeImportLeftOut = new(
        "code-import-left-out",
        Analyst,
        "A job's code imports a module of its own folder that a `.gitignore` leaves out. At a site, the import fails or finds "
            + "another package of that name.",
        "Add the line that the text gives to the folder's own `.gitignore`."
    );

    public static readonly DiagnosticCode TrainerAwaited = new(
        "trainer-awaited",
        Owner,
        "A node that stays is waiting for its trainer, which may still be loading. It joins its server once the trainer answers.",
        "If the trainer is already running, correct `--trainer`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode MetricsMissing = new(
        "metrics-missing",
        Owner,
        "The job's `metrics` lists names that the trainer does not report.",
        "Report those metrics from the trainer, or correct the names in the job."
    );

    public static readonly DiagnosticCode DatasetChangedInJob = new(
        "dataset-changed-in-job",
        Owner,
        "A dataset has changed, but the running job keeps the rows that it has read.",
        "Restart the node to apply a correction or a withdrawal at once."
    );

    public static readonly DiagnosticCode PrivateJob = new(
        "private-job",
        Owner,
        "The server says that it shows a job's answers only to the named users and its administrators. The node cannot verify that.",
        "To decide on each job and its readers, start the node with `--require-approval`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ExactAnswersAllowed = new(
        "exact-answers-allowed",
        Owner,
        "An allowed task has exact answers without a minimum count, which can show the server a single row.",
        "Read `demofl node policy explain TASK`. To answer only with noise, set `level: dp` in a policy."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ExactAnswersBesideEpsilon = new(
        "exact-answers-beside-epsilon",
        Owner,
        "A dataset answers with an epsilon, and may also answer the allowed tasks without one. No epsilon covers those answers.",
        "To refuse them, set `level: dp` in a policy."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ExactTraining = new(
        "exact-training",
        Owner,
        "Level strict does not cover training, whose exact sums can show the count of a rare category by class.",
        "Decide on each job with `--require-approval`, or refuse them all with `level: dp` in a policy."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ExactTrainingAfterEpsilon = new(
        "exact-training-after-epsilon",
        Owner,
        "An institution has joined a job with an epsilon, and now trains without noise. No epsilon covers that job.",
        "Set `level: dp` in a policy to refuse such jobs, or pass `--allow training` to accept them."
    );

    public static readonly DiagnosticCode ExactStandardization = new(
        "exact-standardization",
        Owner,
        "The job sets `standardize`, which sums each column exactly, without disclosure control.",
        "Set `level: strict` in a policy to refuse such jobs."
    );

    public static readonly DiagnosticCode DataShareOnlyTraining = new(
        "data-share-only-training",
        Owner,
        "The policy's `data-share` limits only training, and the allowed queries read all rows.",
        "Offer a smaller table to limit the queries."
    );

    public static readonly DiagnosticCode OpenTreesAllowed = new(
        "open-trees-allowed",
        Owner,
        "The node allows `sealed-trees` and another task for trees, so the server can ask for the same model openly.",
        "Allow only `sealed-trees`."
    );

    public static readonly DiagnosticCode NoDisclosureLog = new(
        "no-disclosure-log",
        Owner,
        "With `--no-book`, a remote server can compare answers to expose single rows, and no privacy budget is kept.",
        "Leave the option out, unless you own all parties' data."
    );

    public static readonly DiagnosticCode KitSettingsUnused = new(
        "kit-settings-unused",
        Owner,
        "The node uses a kit's roster, but not the restrictions in that kit's `node.yaml` or `policy.yaml`.",
        "Start the node with `--config node.yaml`, or set the options that the text names."
    );

    public static readonly DiagnosticCode PolicyLimitsRemoved = new(
        "policy-limits-removed",
        Owner,
        "A reloaded policy lacks keys that the previous version had. A file that was cut short can still be valid.",
        "Check that the file is complete."
    );

    public static readonly DiagnosticCode FileNotReloaded = new(
        "file-not-reloaded",
        Operator,
        "The present version of a roster, certificate or policy file cannot be used. The previous version stays in force.",
        "Correct the file. It is read again when it changes."
    );

    public static readonly DiagnosticCode RosterNotApplied = new(
        "roster-not-applied",
        Owner,
        "The node cannot approve or apply a new version of the signed roster.",
        "Fix the cause that the text names, such as a state folder that cannot be written. The node keeps trying."
    );

    public static readonly DiagnosticCode UpdateExposed = new(
        "update-exposed",
        Owner,
        "A job's sums are over different parties, so their differences can reveal this site's update.",
        "Deny the requests of jobs with `on-party-lost: continue`, and do not pass `--allow-continue`."
    );

    public static readonly DiagnosticCode KeyUsedElsewhere = new(
        "key-used-elsewhere",
        Owner,
        "Another process has presented this node's key, and the server has rejected it.",
        "If the machine was copied, make a key for the copy. Otherwise the key is stolen, so replace it."
    );

    public static readonly DiagnosticCode TrustOnFirstUse = new(
        "trust-on-first-use",
        Operator,
        "Keys are trusted on first use. This protects against a curious server, but not against one that forges keys.",
        "For real data, pass `--roster` or `--federation-key`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode UnencryptedPort = new(
        "unencrypted-port",
        Operator,
        "With `--insecure`, a server accepts connections from other machines without TLS, so tokens and models travel unencrypted.",
        "For real data, set up TLS and a roster with `demofl kit`."
    );

    public static readonly DiagnosticCode OnRequestFailed = new(
        "on-request-failed",
        Owner,
        "The program of `--on-request` has failed, or has not ended within 30 seconds. The request still waits.",
        "Review the request with `demofl approve`, and fix the program."
    );

    public static readonly DiagnosticCode DisclosureLogLost = new(
        "disclosure-log-lost",
        Owner,
        "A disclosure log, or a file beside it, lost entries under a running node. Answers that need it are refused, also after a restart.",
        "Put the newest copy back. If only this node uses the dataset, that is the file whose name ends in `.last-seen`."
    );

    public static readonly DiagnosticCode DecisionUnreadable = new(
        "decision-unreadable",
        Owner,
        "The file of a request cannot be read. It is not listed, and the node refuses every job that depends on it.",
        "Give the node's account access to the file, restore it, or delete it so that the analyst can ask again."
    );

    public static readonly DiagnosticCode DecisionNotLogged = new(
        "decision-not-logged",
        Owner,
        "An owner's decision cannot be written to the node log yet.",
        "Fix the file or folder that the text names. The node keeps trying."
    );

    public static readonly DiagnosticCode ApprovalNotRemoved = new(
        "approval-not-removed",
        Owner,
        "The node cannot remove the approval of a job that has ended.",
        "Check that the node can read and write its state folder."
    );

    public static readonly DiagnosticCode FinalModelNotSaved = new(
        "final-model-not-saved",
        Owner,
        "A node with `--keep-model` cannot save a job's final model.",
        "Check the state folder's permissions and free space, and ask the analyst for this model."
    );

    /// <summary>An exception's message for a diagnostic's text. That of a table has a line for each fault.</summary>
    public static string DetailOf(Exception failure) =>
        string.Join(' ', failure.Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
}
