using System.Text.Json;
using DemoFl.Storage;
using Microsoft.AspNetCore.Identity;

namespace DemoFl.Marketplace.Pages;

/// <summary>ASP.NET Core Identity store in a single JSON file, for a small team. Thread-safe.</summary>
internal sealed class UserFile
    : IUserPasswordStore<PageUser>,
        IUserSecurityStampStore<PageUser>,
        IUserLockoutStore<PageUser>,
        IUserPasskeyStore<PageUser>
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PageUser> _users;

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public UserFile(string path)
    {
        _path = path;
        try
        {
            _users = (
                File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), PageJson.Default.ListPageUser)! : []
            ).ToDictionary(u => u.Id);
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged. Restore it from a backup, or remove it and sign up anew.", e);
        }
    }

    /// <summary>Whether no user has signed up yet.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _users.Count == 0;
            }
        }
    }

    public IReadOnlyList<PageUser> All
    {
        get
        {
            lock (_gate)
            {
                return [.. _users.Values];
            }
        }
    }

    public Task<IdentityResult> CreateAsync(PageUser user, CancellationToken cancellationToken) => Keep(user);

    /// <summary>Fails for a removed user, whom a sign-in in progress would otherwise restore.</summary>
    public Task<IdentityResult> UpdateAsync(PageUser user, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _users.ContainsKey(user.Id) ? Keep(user) : Task.FromResult(IdentityResult.Failed());
        }
    }

    public Task<IdentityResult> DeleteAsync(PageUser user, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _users.Remove(user.Id);
            Write();
        }

        return Task.FromResult(IdentityResult.Success);
    }

    public Task<PageUser?> FindByIdAsync(string userId, CancellationToken cancellationToken) => Find(u => u.Id == userId);

    public Task<PageUser?> FindByNameAsync(string normalizedUserName, CancellationToken cancellationToken) =>
        Find(u => u.NormalizedName == normalizedUserName);

    public Task<string> GetUserIdAsync(PageUser user, CancellationToken cancellationToken) => Task.FromResult(user.Id);

    public Task<string?> GetUserNameAsync(PageUser user, CancellationToken cancellationToken) => Task.FromResult<string?>(user.Name);

    public Task SetUserNameAsync(PageUser user, string? userName, CancellationToken cancellationToken) =>
        Done(() => user.Name = userName ?? "");

    public Task<string?> GetNormalizedUserNameAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(user.NormalizedName);

    public Task SetNormalizedUserNameAsync(PageUser user, string? normalizedName, CancellationToken cancellationToken) =>
        Done(() => user.NormalizedName = normalizedName ?? "");

    public Task SetPasswordHashAsync(PageUser user, string? passwordHash, CancellationToken cancellationToken) =>
        Done(() => user.PasswordHash = passwordHash);

    public Task<string?> GetPasswordHashAsync(PageUser user, CancellationToken cancellationToken) => Task.FromResult(user.PasswordHash);

    public Task<bool> HasPasswordAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult(user.PasswordHash is not null);

    public Task SetSecurityStampAsync(PageUser user, string stamp, CancellationToken cancellationToken) =>
        Done(() => user.SecurityStamp = stamp);

    public Task<string?> GetSecurityStampAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(user.SecurityStamp);

    public Task<DateTimeOffset?> GetLockoutEndDateAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult(user.LockedUntil);

    public Task SetLockoutEndDateAsync(PageUser user, DateTimeOffset? lockoutEnd, CancellationToken cancellationToken) =>
        Done(() => user.LockedUntil = lockoutEnd);

    public Task<int> IncrementAccessFailedCountAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult(++user.Failures);

    public Task ResetAccessFailedCountAsync(PageUser user, CancellationToken cancellationToken) => Done(() => user.Failures = 0);

    public Task<int> GetAccessFailedCountAsync(PageUser user, CancellationToken cancellationToken) => Task.FromResult(user.Failures);

    public Task<bool> GetLockoutEnabledAsync(PageUser user, CancellationToken cancellationToken) => Task.FromResult(true);

    /// <summary>Does nothing: lockout is always enabled.</summary>
    public Task SetLockoutEnabledAsync(PageUser user, bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task AddOrUpdatePasskeyAsync(PageUser user, UserPasskeyInfo passkey, CancellationToken cancellationToken) =>
        Done(() =>
        {
            user.Passkeys.RemoveAll(p => p.Id.AsSpan().SequenceEqual(passkey.CredentialId));
            user.Passkeys.Add(PagePasskey.Of(passkey));
        });

    public Task<IList<UserPasskeyInfo>> GetPasskeysAsync(PageUser user, CancellationToken cancellationToken) =>
        Task.FromResult<IList<UserPasskeyInfo>>([.. user.Passkeys.Select(p => p.Info())]);

    public Task<PageUser?> FindByPasskeyIdAsync(byte[] credentialId, CancellationToken cancellationToken) =>
        Find(u => u.Passkeys.Exists(p => p.Id.AsSpan().SequenceEqual(credentialId)));

    public Task<UserPasskeyInfo?> FindPasskeyAsync(PageUser user, byte[] credentialId, CancellationToken cancellationToken) =>
        Task.FromResult(user.Passkeys.Find(p => p.Id.AsSpan().SequenceEqual(credentialId))?.Info());

    public Task RemovePasskeyAsync(PageUser user, byte[] credentialId, CancellationToken cancellationToken) =>
        Done(() => user.Passkeys.RemoveAll(p => p.Id.AsSpan().SequenceEqual(credentialId)));

    public void Dispose() { }

    private static Task Done(Action change)
    {
        change();
        return Task.CompletedTask;
    }

    /// <summary>Returns a copy, so that changes are invisible until they are saved.</summary>
    private Task<PageUser?> Find(Func<PageUser, bool> isWanted)
    {
        lock (_gate)
        {
            return Task.FromResult(_users.Values.FirstOrDefault(isWanted) is { } found ? Copy(found) : null);
        }
    }

    private Task<IdentityResult> Keep(PageUser user)
    {
        lock (_gate)
        {
            _users[user.Id] = Copy(user);
            Write();
        }

        return Task.FromResult(IdentityResult.Success);
    }

    private static PageUser Copy(PageUser user) =>
        JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(user, PageJson.Default.PageUser), PageJson.Default.PageUser)!;

    private void Write() =>
        DurableFile.Write(_path, file => JsonSerializer.Serialize(file, [.. _users.Values], PageJson.Default.ListPageUser), OwnerOnly);
}
