using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes of the commands that prepare, check and back up a federation.</summary>
internal static class SetupCodes
{
    public static readonly DiagnosticCode DoctorFinding = new(
        "doctor-finding",
        Operator,
        "A check of `demofl doctor` has the verdict `warn`. The subject is the name of the check.",
        "Follow the fix in the text."
    );

    public static readonly DiagnosticCode OptionalToolMissing = new(
        "optional-tool-missing",
        Operator,
        "`demofl doctor` does not find a program that is needed only to build or test DemoFl.",
        "Install it if you work on DemoFl's source."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ProxyLoginVisible = new(
        "proxy-login-visible",
        Operator,
        "The command line holds a proxy's login, which other users of the machine can see.",
        "Put the proxy into `HTTPS_PROXY`, a configuration file or a profile."
    );

    public static readonly DiagnosticCode SlowLink = new(
        "link-too-slow",
        Analyst,
        "At the speeds given to `demofl plan`, the transfers of a round take longer than its deadline.",
        "Raise `upload-deadline`."
    );

    public static readonly DiagnosticCode DemoJsonUnused = new(
        "demo-json-unused",
        Operator,
        "Only the default demo writes the file of `--json`.",
        "Leave the option out."
    );

    public static readonly DiagnosticCode CertificateShortened = new(
        "certificate-shortened",
        Operator,
        "A new certificate lasts less than the usual time, because its CA expires first.",
        "Replace the CA before then, or give `--days`."
    );

    public static readonly DiagnosticCode AuthorityRenewalDue = new(
        "ca-renewal-due",
        Operator,
        "A dry run of `demofl kit issue` found the CA certificate in its last year.",
        "Issue the kits, which renews it."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode AuthorityRenewed = new(
        "ca-renewed",
        Operator,
        "`demofl kit issue` renewed the CA certificate, in its last year or on request.",
        "Send everyone their new kit before the previous certificate expires."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode AuthorityNotRenewable = new(
        "ca-not-renewable",
        Operator,
        "The CA certificate is due for renewal, and only its issuer can renew it.",
        "Ask the issuer for a new certificate, and replace the file."
    );

    public static readonly DiagnosticCode RosterChangesUndone = new(
        "roster-changes-undone",
        Operator,
        "The organiser's files are older than the newest roster, and would undo its changes.",
        "Update the federation file and the requests, or confirm each change with `--allow-undo`."
    );

    public static readonly DiagnosticCode RevokedKeyAdmitted = new(
        "revoked-key-admitted",
        Operator,
        "The new roster admits a key or token that an earlier version revoked.",
        "If it was lost, remove it and ask its holder for a new one."
    );

    public static readonly DiagnosticCode CandidatesRemoved = new(
        "candidates-removed",
        Operator,
        "The new roster has none of the earlier leader candidates, so any site may lead.",
        "Name new candidates in the federation file or in each job."
    );

    public static readonly DiagnosticCode StillInRoster = new(
        "person-still-in-roster",
        Operator,
        "A token was revoked, but the signed roster still admits a person of that name.",
        "Ask the organiser to remove the name there."
    );

    public static readonly DiagnosticCode BackupAuditBroken = new(
        "backup-audit-chain-broken",
        Operator,
        "The audit log has a broken hash chain. The backup saves it as it is.",
        "Compare the log with an earlier backup to find the change."
    );

    public static readonly DiagnosticCode BackupFileDamaged = new(
        "backup-file-damaged",
        Operator,
        "A file was missing or damaged when the backup was made.",
        "If you need the file, restore an earlier backup."
    );

    public static readonly DiagnosticCode BackupSpendsAgain = new(
        "backup-spends-epsilon-again",
        Operator,
        "A restored run has an epsilon. If it continued after the backup, repeating those rounds spends more than that epsilon.",
        "Resume it only if no round ran after the backup, or if the owners accept the additional epsilon."
    );
}
