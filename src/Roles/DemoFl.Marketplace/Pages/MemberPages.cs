using System.Net;
using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Marketplace.Members;
using DemoFl.Relay.Pages;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Pages;

/// <summary>A member's web pages and its REST interface, on the machine where its rows and keys are.</summary>
internal sealed class MemberPages : IAsyncDisposable
{
    private const int CodeLength = 10,
        PasswordLength = 10,
        SignInsPerSecond = 2;
    private const string CodeLetters = "abcdefghjkmnpqrstuvwxyz23456789";

    private readonly WebApplication _web;

    private MemberPages(WebApplication web, Uri address, string? code)
    {
        _web = web;
        Address = address;
        Code = code;
    }

    /// <summary>URL of the pages. Loopback appears as localhost, because passkeys require a host name.</summary>
    public Uri Address { get; }

    /// <summary>Sign-up code for the first user; null if a user already exists.</summary>
    public string? Code { get; }

    /// <summary>Starts serving a member's pages.</summary>
    /// <param name="member">The member.</param>
    /// <param name="address">The listening address.</param>
    /// <param name="port">The port; 0 takes a free one.</param>
    /// <param name="certificate">TLS certificate; null for plain HTTP.</param>
    /// <param name="logging">Configures logging.</param>
    /// <exception cref="IOException">The port cannot be used.</exception>
    /// <exception cref="InvalidDataException">The file of users is damaged.</exception>
    public static async Task<MemberPages> StartAsync(
        Member member,
        IPAddress address,
        int port,
        OwnCertificate? certificate,
        Action<ILoggingBuilder> logging
    )
    {
        var users = new UserFile(member.Folder.FileFor("users.json"));
        string? code = users.IsEmpty ? RandomNumberGenerator.GetString(CodeLetters, CodeLength) : null;
        var builder = WebHost.Create(address, port, certificate, logging, PageJson.Default);

        // Silence the warning about unencrypted session keys: they are as protected as the rows beside them, and there is no better key
        // store.
        builder.Logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);
        builder
            .Services.AddDataProtection()
            .SetApplicationName("demofl-market")
            .PersistKeysToFileSystem(Directory.CreateDirectory(member.Folder.FileFor("sessions")));
        builder
            .Services.AddAuthentication(IdentityConstants.ApplicationScheme)
            .AddIdentityCookies(cookies =>
                cookies.ApplicationCookie!.Configure(cookie =>
                {
                    // Browsers share cookies among the ports of a host, so each member needs its own name.
                    cookie.Cookie.Name = $"demofl-market-{member.Account.Address[2..14]}";
                    cookie.Cookie.SameSite = SameSiteMode.Strict;
                    cookie.Cookie.HttpOnly = true;
                    cookie.Events.OnValidatePrincipal = ValidateAsync;
                    cookie.Events.OnRedirectToLogin = Unauthorised;
                    cookie.Events.OnRedirectToAccessDenied = Unauthorised;
                })
            );
        builder.Services.AddAuthorization();
        builder.Services.AddHttpContextAccessor();
        builder
            .Services.AddIdentityCore<PageUser>(identity =>
            {
                // Require length instead of character classes (NIST SP 800-63B).
                identity.Password.RequiredLength = PasswordLength;
                identity.Password.RequireDigit = false;
                identity.Password.RequireLowercase = false;
                identity.Password.RequireUppercase = false;
                identity.Password.RequireNonAlphanumeric = false;
                identity.User.AllowedUserNameCharacters = "";
            })
            .AddSignInManager();
        builder.Services.AddSingleton<IUserStore<PageUser>>(users);
        var web = builder.Build();
        WebFailures.Answer(web, web.Services.GetRequiredService<ILogger<MemberPages>>());
        web.Use(
            (HttpContext http, RequestDelegate next) =>
                PageGuard.IsAllowed(http, address)
                    ? next(http)
                    : throw new InvalidDataException(
                        "Rejected a cross-origin request or an unknown host name. Open the address that was printed at startup."
                    )
        );
        CallRateLimit.Use(web, SignInsPerSecond, http => ChecksCredentials(http.Request));
        web.UseRouting();
        web.UseAuthentication();
        web.UseAuthorization();
        ShowFiles(web);
        new SessionRoutes(member, users, code).Map(web);
        new MemberRoutes(member).Map(web);
        try
        {
            var listening = await WebHost.StartAsync(web, address, port);
            return new MemberPages(
                web,
                IPAddress.IsLoopback(address) ? new UriBuilder(listening) { Host = "localhost" }.Uri : listening,
                code
            );
        }
        catch
        {
            await web.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        using (var soon = new CancellationTokenSource(TimeSpan.FromSeconds(1)))
        {
            await _web.StopAsync(soon.Token);
        }

        await _web.DisposeAsync();
    }

    private static bool ChecksCredentials(HttpRequest request) =>
        !HttpMethods.IsGet(request.Method)
        && (
            request.Path.StartsWithSegments("/api/session", StringComparison.OrdinalIgnoreCase)
            || request.Path.StartsWithSegments("/api/people", StringComparison.OrdinalIgnoreCase)
        );

    /// <summary>
    /// Checks the security stamp on every call, so that a removal or a new password ends sessions at once. It never renews the cookie,
    /// which a long poll would then write over a newer one.
    /// </summary>
    private static async Task ValidateAsync(CookieValidatePrincipalContext context)
    {
        var signing = context.HttpContext.RequestServices.GetRequiredService<SignInManager<PageUser>>();
        if (await signing.ValidateSecurityStampAsync(context.Principal) is null)
        {
            context.RejectPrincipal();
        }
    }

    private static void ShowFiles(WebApplication web)
    {
        PageFiles pages = new(typeof(MemberPages).Assembly, "pages/"),
            console = new(typeof(PageFiles).Assembly, "console/");
        web.MapGet("/", http => pages.WriteAsync(http, "/pages/index.html")).ExcludeFromDescription();
        web.MapGet("/pages/{file}", (HttpContext http, string file) =>
                pages.Has($"/pages/{file}") ? pages.WriteAsync(http, $"/pages/{file}") : throw new KeyNotFoundException()
            )
            .ExcludeFromDescription();

        // Reuse the console's stylesheet, icon and drawing functions.
        web.MapGet("/console/{file}", (HttpContext http, string file) =>
                file is "console.css" or "icon.svg" or "draw.js"
                    ? console.WriteAsync(http, $"/console/{file}")
                    : throw new KeyNotFoundException()
            )
            .ExcludeFromDescription();
        web.MapOpenApi("/openapi.json");
    }

    private static Task Unauthorised(Microsoft.AspNetCore.Authentication.RedirectContext<CookieAuthenticationOptions> context) =>
        throw new UnauthorizedAccessException("Sign in first.");
}
