using DemoFl.Marketplace.Members;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Routing;

namespace DemoFl.Marketplace.Pages;

/// <summary>Signing up, in and out, by password or passkey.</summary>
internal sealed class SessionRoutes(Member member, UserFile users, string? code)
{
    public void Map(WebApplication web)
    {
        var api = web.MapGroup("/api").WithTags("Signing in");
        api.MapGet("/session", Session).WithSummary("Whether somebody is signed in.");
        api.MapPost("/session", SignInAsync).WithSummary("Signs in by password.");
        api.MapDelete("/session", SignOutAsync).WithSummary("Signs out, and ends the caller's other sessions.");
        api.MapPost("/people", SignUpAsync).WithSummary("Signs up the first person, by the code; later ones are added by colleagues.");
        api.MapGet("/people", People).RequireAuthorization().WithSummary("Lists the people who can sign in.");
        api.MapDelete("/people/{id}", RemoveAsync).RequireAuthorization().WithSummary("Removes a colleague and ends their sessions.");
        api.MapPut("/session/password", ChangePasswordAsync)
            .RequireAuthorization()
            .WithSummary("Changes the caller's password and ends their other sessions.");
        api.MapPost("/session/passkey/options", async (SignInManager<PageUser> signing) =>
                Results.Text(await signing.MakePasskeyRequestOptionsAsync(null), "application/json")
            )
            .WithSummary("WebAuthn options for signing in with a passkey.");
        api.MapPost("/session/passkey", SignInByPasskeyAsync).WithSummary("Signs in by passkey.");
        api.MapPost("/passkeys/options", PasskeyOptionsAsync)
            .RequireAuthorization()
            .WithSummary("WebAuthn options for creating a passkey.");
        api.MapPost("/passkeys", AddPasskeyAsync).RequireAuthorization().WithSummary("Adds a passkey.");
    }

    private SessionView Session(HttpContext http) =>
        new(http.User.Identity?.IsAuthenticated == true, http.User.Identity?.Name, users.IsEmpty, member.Name);

    private PersonView[] People(HttpContext http, UserManager<PageUser> people)
    {
        string? own = people.GetUserId(http.User);
        return [.. users.All.Select(user => new PersonView(user.Id, user.Name, user.Id == own))];
    }

    private static async Task RemoveAsync(HttpContext http, string id, UserManager<PageUser> people)
    {
        if (id == people.GetUserId(http.User))
        {
            throw new InvalidDataException("You cannot remove yourself. Ask a colleague to do it.");
        }

        Require(await people.DeleteAsync(await people.FindByIdAsync(id) ?? throw new KeyNotFoundException()));
    }

    private static async Task ChangePasswordAsync(HttpContext http, PasswordRequest request, SignInManager<PageUser> signing)
    {
        var user = await signing.UserManager.GetUserAsync(http.User) ?? throw new UnauthorizedAccessException("Sign in first.");
        Require(await signing.UserManager.ChangePasswordAsync(user, request.Current, request.Password));
        await signing.RefreshSignInAsync(user);
    }

    private static void Require(IdentityResult result)
    {
        if (!result.Succeeded)
        {
            throw new InvalidDataException(string.Join(" ", result.Errors.Select(e => e.Description)));
        }
    }

    private static async Task SignInAsync(SignInRequest wish, SignInManager<PageUser> signing)
    {
        var result = await signing.PasswordSignInAsync(wish.Name, wish.Password, isPersistent: true, lockoutOnFailure: true);
        if (!result.Succeeded)
        {
            throw new UnauthorizedAccessException(
                result.IsLockedOut
                    ? "There were too many wrong passwords. Try again in five minutes."
                    : "The name or the password is wrong."
            );
        }
    }

    /// <summary>A cookie is valid as long as its user's security stamp is, so deleting it from the browser would not end a copy.</summary>
    private static async Task SignOutAsync(HttpContext http, SignInManager<PageUser> signing)
    {
        if (await signing.UserManager.GetUserAsync(http.User) is { } user)
        {
            Require(await signing.UserManager.UpdateSecurityStampAsync(user));
        }

        await signing.SignOutAsync();
    }

    private async Task SignUpAsync(HttpContext http, SignUpRequest wish, UserManager<PageUser> people, SignInManager<PageUser> signing)
    {
        bool isColleague = http.User.Identity?.IsAuthenticated == true;
        if (!isColleague && !(users.IsEmpty && IsSignUpCode(wish.Code)))
        {
            throw new UnauthorizedAccessException(
                users.IsEmpty
                    ? "The code is wrong. The program shows it where it was started."
                    : "Somebody has signed up already. Ask them to add you."
            );
        }

        var user = new PageUser { Name = wish.Name.Trim() };
        Require(await people.CreateAsync(user, wish.Password));
        if (!isColleague)
        {
            await signing.SignInAsync(user, isPersistent: true);
        }
    }

    private bool IsSignUpCode(string? given)
    {
        if (code is null)
        {
            return false;
        }

        byte[] expected = System.Text.Encoding.UTF8.GetBytes(code);
        byte[] typed = System.Text.Encoding.UTF8.GetBytes((given ?? "").Trim());
        return System.Security.Cryptography.CryptographicOperations.FixedTimeEquals(expected, typed);
    }

    private static async Task SignInByPasskeyAsync(PasskeyRequest wish, SignInManager<PageUser> signing)
    {
        if (!(await signing.PasskeySignInAsync(wish.Credential)).Succeeded)
        {
            throw new UnauthorizedAccessException("This passkey is not known here.");
        }
    }

    private static async Task<IResult> PasskeyOptionsAsync(HttpContext http, UserManager<PageUser> people, SignInManager<PageUser> signing)
    {
        var user = await people.GetUserAsync(http.User) ?? throw new UnauthorizedAccessException("Sign in first.");
        return Results.Text(
            await signing.MakePasskeyCreationOptionsAsync(
                new PasskeyUserEntity
                {
                    Id = user.Id,
                    Name = user.Name,
                    DisplayName = user.Name,
                }
            ),
            "application/json"
        );
    }

    private static async Task AddPasskeyAsync(
        HttpContext http,
        PasskeyRequest wish,
        UserManager<PageUser> people,
        SignInManager<PageUser> signing
    )
    {
        var user = await people.GetUserAsync(http.User) ?? throw new UnauthorizedAccessException("Sign in first.");
        var made = await signing.PerformPasskeyAttestationAsync(wish.Credential);
        if (!made.Succeeded || !(await people.AddOrUpdatePasskeyAsync(user, made.Passkey)).Succeeded)
        {
            throw new InvalidDataException("The browser's passkey could not be registered. Try again.");
        }
    }
}
