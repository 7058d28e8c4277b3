using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace DemoFl.Storage;

/// <summary>The counterpart of modes 0600 and 0700 on Windows: access for this user, the system and the administrators.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsPrivateFile
{
    /// <summary>Creates a new file that inherits no permissions from its folder.</summary>
    public static FileStream Create(string path, FileShare share = FileShare.None)
    {
        var security = new FileSecurity();
        Protect(security, InheritanceFlags.None);
        return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.Modify, share, 4096, FileOptions.None, security);
    }

    /// <summary>Creates an empty file likewise, unless there is one.</summary>
    public static void CreateIfMissing(string path)
    {
        if (File.Exists(path))
        {
            return;
        }

        try
        {
            Create(path, FileShare.ReadWrite | FileShare.Delete).Dispose();
        }
        catch (IOException) when (File.Exists(path))
        {
            // Another process has just created it.
        }
    }

    /// <summary>Restricts a folder, and with it all that is created in it, as far as this user and the volume allow.</summary>
    public static void Restrict(DirectoryInfo folder)
    {
        var security = new DirectorySecurity();
        Protect(security, InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit);
        try
        {
            folder.SetAccessControl(security);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException or NotSupportedException or InvalidOperationException)
        {
            // A share may belong to another user, and FAT has no access control. Access is then the operator's choice.
        }
    }

    private static void Protect(FileSystemSecurity security, InheritanceFlags inheritance)
    {
        using var current = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] accounts =
        [
            current.User!,
            new(WellKnownSidType.LocalSystemSid, null),
            new(WellKnownSidType.BuiltinAdministratorsSid, null),
        ];
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var account in accounts)
        {
            security.AddAccessRule(
                new FileSystemAccessRule(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow)
            );
        }
    }
}
