using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace DemoFl.Storage;

/// <summary>The counterpart of mode 0600 on Windows: a file for its user, the system and the administrators.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsPrivateFile
{
    /// <summary>Creates a new file that inherits no permissions from its folder.</summary>
    public static FileStream Create(string path)
    {
        using var current = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] accounts =
        [
            current.User!,
            new(WellKnownSidType.LocalSystemSid, null),
            new(WellKnownSidType.BuiltinAdministratorsSid, null),
        ];
        var security = new FileSecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var account in accounts)
        {
            security.AddAccessRule(new FileSystemAccessRule(account, FileSystemRights.FullControl, AccessControlType.Allow));
        }

        return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.Modify, FileShare.None, 4096, FileOptions.None, security);
    }
}
