using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about servers, clusters and institutions.</summary>
internal static class ServerCodes
{
    public static readonly DiagnosticCode ConsoleUnencrypted = new(
        "console-unencrypted",
        Operator,
        "The HTTP port has no TLS, so tokens and results cross the network unencrypted.",
        "Give `--http-tls`, or `--http-trusted` if only trusted machines reach it."
    );

    public static readonly DiagnosticCode SigningKeyPresent = new(
        "signing-key-on-server",
        Operator,
        "The key of the CA or of the organiser lies beside a server's files, so the server can admit members of its own.",
        "Keep signing keys on another machine."
    );

    public static readonly DiagnosticCode FolderOpen = new(
        "server-folder-open",
        Operator,
        "Every user of the machine can open a folder that holds results.",
        "Close it with `chmod o-rwx`."
    );

    public static readonly DiagnosticCode CertificateExpires = new(
        "certificate-expires",
        Operator,
        "The certificate of a server or a client expires within 14 days, or a CA certificate within a year. A server repeats this "
            + "daily for its own certificate.",
        "Install a newly issued kit on the machine that the text names, or replace the certificate's files."
    );

    public static readonly DiagnosticCode CertificateUnusable = new(
        "server-certificate-unusable",
        Operator,
        "The files of the server's TLS certificate have changed and cannot be used, so the previous certificate stays.",
        "Replace them with a valid certificate and its key."
    );

    public static readonly DiagnosticCode RosterNotStored = new(
        "server-roster-not-stored",
        Operator,
        "The server cannot store a newer roster, so the earlier one stays in force.",
        "Check the space and the permissions of the server's folder."
    );

    public static readonly DiagnosticCode RosterNotFollowed = new(
        "roster-not-followed",
        Operator,
        "Some nodes follow no signed roster, so they do not learn that a member was removed.",
        "Give them the signed `--roster`, or copy each version over their file."
    );

    public static readonly DiagnosticCode AuditUnwritable = new(
        "audit-log-unwritable",
        Operator,
        "The audit log cannot be written, and its lines are lost until it can.",
        "Check the space and the permissions of the server's folder."
    );

    public static readonly DiagnosticCode LogRestored = new(
        "log-restored",
        Operator,
        "A log or journal was removed, replaced or truncated while a server or node had it open, and has been restored whole.",
        "Find out who changed it. Exclude the folder from log rotation, and copy a log to archive it."
    );

    public static readonly DiagnosticCode SecretRestricted = new(
        "secret-restricted",
        Operator,
        "A key or admin token had mode 660, as after a change of a pod's `fsGroup`. It is private again.",
        "Replace it if other users are in the file's group."
    );

    public static readonly DiagnosticCode AuditArchiveFilling = new(
        "audit-archive-filling",
        Operator,
        "The folder `audit-archive` has 8 files or more, and keeps only the last 16.",
        "Move the files elsewhere."
    );

    public static readonly DiagnosticCode FileDamaged = new(
        "server-file-damaged",
        Operator,
        "A file in the server's folder is damaged. The server continues from its other files, or from the other servers' state.",
        "Check the disk."
    );

    public static readonly DiagnosticCode JobFilesUnusable = new(
        "job-files-unusable",
        Operator,
        "The server cannot read or write the stored files of a job.",
        "Check the disk and the permissions. If the files are damaged, restore a backup or submit the job again."
    );

    public static readonly DiagnosticCode RolledBack = new(
        "folder-rolled-back",
        Operator,
        "The folder of a server or institution lacks log entries that it has acknowledged. The member catches up, and counts for no "
            + "majority until the others readmit it.",
        "Unless you restored an older copy, check the disk."
    );

    public static readonly DiagnosticCode PartiesNotReplicated = new(
        "parties-not-replicated",
        Operator,
        "A run has over about 1,000 parties. After a failover, it can stop if they are fixed, and otherwise expose some unreported.",
        "Run such a job on a single server, or with an `epsilon`."
    );

    public static readonly DiagnosticCode MajorityStart = new(
        "majority-start-still-set",
        Operator,
        "`--begin-with-majority` is still set after the first start, and can lose committed rounds after a disk failure.",
        "Remove the option."
    );

    public static readonly DiagnosticCode RetentionDiffers = new(
        "keep-jobs-differs",
        Operator,
        "The servers of a cluster have different values of `--keep-jobs`, so a failover can delete results.",
        "Give every server the same value."
    );

    public static readonly DiagnosticCode PrivacyDiffers = new(
        "private-jobs-differs",
        Operator,
        "Only some servers of a cluster have `--private-jobs`. The others follow them, but forget it if they restart without them.",
        "Give the option to every server, or to none."
    );

    public static readonly DiagnosticCode AdminTokenExposed = new(
        "admin-token-exposed",
        Operator,
        "A server that was removed from the cluster knows the admin token.",
        "Replace the token's file on every server, and restart each."
    );

    public static readonly DiagnosticCode RemovalMissed = new(
        "server-removal-missed",
        Operator,
        "A server was unreachable when it was removed from the cluster, and may never learn of it.",
        "Disable its service."
    );

    public static readonly DiagnosticCode ListNotFollowed = new(
        "server-list-not-followed",
        Operator,
        "The cluster cannot apply its newest server list.",
        "Remove the cause that the text names. `demofl status` shows it for as long as it lasts."
    );

    public static readonly DiagnosticCode MembershipStalled = new(
        "membership-change-stalled",
        Operator,
        "A change of the cluster's servers has not finished after five minutes.",
        "Check that the servers in the text are running and reachable."
    );

    public static readonly DiagnosticCode Unhealthy = new(
        "server-unhealthy",
        Operator,
        "`demofl health` found a server that is not healthy, while another one is.",
        "Check that server's log, and restart it if it is down."
    );

    public static readonly DiagnosticCode CallFailed = new(
        "server-call-failed",
        Operator,
        "The server of a local run met an unexpected error in a node's call.",
        "Remove the cause that the text names, such as a full disk. Otherwise report it as a bug."
    );
}
