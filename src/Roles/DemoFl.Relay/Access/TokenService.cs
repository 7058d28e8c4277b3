using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Access;

/// <summary>Creates, lists and revokes named tokens. Only administrators get here.</summary>
[BindServiceMethod(typeof(TokenService), nameof(Bind))]
internal sealed class TokenService(TokenStore store, ServerMembers members, TimeProvider clock) : AccessTokens.AccessTokensBase
{
    /// <summary>Called by the gRPC host, which finds it by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, AccessTokens.AccessTokensBase? service) =>
        AccessTokens.BindService(new GuardedBinder(binder), service);

    public override async Task<AccessToken> Create(AccessToken request, ServerCallContext context)
    {
        store.RequireCoordinator();
        var caller = Caller.Of(context);
        var token = new AccessToken
        {
            Name = request.Name,
            Role = request.Role,
            Sha256 = request.Sha256,
            ExpiresUnixMs = request.ExpiresUnixMs,
            CreatedUnixMs = clock.GetUtcNow().ToUnixTimeMilliseconds(),
            CreatedBy = caller.Name,
        };
        RequireValid(token);
        await ChangeAsync(new AccessTokenChange { Created = token });
        if (!store.All.Contains(token))
        {
            // A concurrent call took the name or the last free place.
            RequireValid(token);
        }

        caller.Audit("create-token", $"{token.Name} ({token.Role.Name()})");
        return WithoutHash(token);
    }

    public override Task<AccessTokenList> List(AccessTokenListRequest request, ServerCallContext context)
    {
        store.RequireCoordinator();
        return Task.FromResult(new AccessTokenList { Tokens = { store.All.Select(WithoutHash) }, People = { members.People } });
    }

    public override async Task<AccessToken> Revoke(AccessTokenName request, ServerCallContext context)
    {
        store.RequireCoordinator();
        if (request.Name == Caller.Admin)
        {
            throw Refused(StatusCode.InvalidArgument, "The admin token cannot be revoked. Replace its file and restart the server.");
        }

        bool hasToken = store.All.Any(t => t.Name == request.Name);
        if (!hasToken && members.People.Any(person => person.Name == request.Name))
        {
            throw Refused(StatusCode.NotFound, "That person is in the signed roster. Ask the organiser to remove the name there.");
        }

        var token = store.All.FirstOrDefault(t => t.Name == request.Name)
            ?? throw Refused(StatusCode.NotFound, "There is no token of that name. `demofl token list` shows them.");
        await ChangeAsync(new AccessTokenChange { Revoked = token.Name });
        Caller.Of(context).Audit("revoke-token", $"{token.Name} ({token.Role.Name()})");
        return WithoutHash(token);
    }

    private void RequireValid(AccessToken token)
    {
        if (TokenRules.Error(store.All, token) is { } error)
        {
            throw Refused(StatusCode.InvalidArgument, error);
        }
    }

    private async Task ChangeAsync(AccessTokenChange change)
    {
        try
        {
            await store.ChangeAsync(change);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(StatusCode.ResourceExhausted, $"The tokens cannot be stored: {e.Message}");
        }
        catch (OperationCanceledException)
        {
            throw Refused(StatusCode.Unavailable, "The coordinator changed during the call. Check the outcome with `demofl token list`.");
        }
    }

    private static AccessToken WithoutHash(AccessToken token) => new(token) { Sha256 = ByteString.Empty };

    private static RpcException Refused(StatusCode code, string reason) => new(new Status(code, reason));
}
