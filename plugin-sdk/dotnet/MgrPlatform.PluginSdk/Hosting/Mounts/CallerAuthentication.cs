using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Features.Authentication;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>The default authentication scheme of a mounted application. Its user is the API key that the host reports.</summary>
internal sealed class CallerAuthentication : IAuthenticationHandler
{
    private const string Scheme = "mgrp";

    private HttpContext _context = null!;

    public static void Register(IServiceCollection services) => services
        .AddTransient<CallerAuthentication>()
        .AddAuthorization()
        .AddAuthenticationCore(static options =>
        {
            options.AddScheme<CallerAuthentication>(Scheme, displayName: null);
            options.DefaultScheme = Scheme;
        });

    /// <summary>Sets the user before any middleware runs, so that it is there whatever the application's default scheme is.</summary>
    public static void SetUser(IFeatureCollection features, JsonElement request)
    {
        // If the operator has disabled authentication, the caller is empty and has a full key's rights.
        var (caller, kind) = (Replies.Text(request, "caller") ?? "", Replies.Text(request, "key_kind") ?? "");
        if (caller is "" && kind is "")
        {
            return;
        }

        var identity = new ClaimsIdentity(Scheme);
        Add(ClaimTypes.Name, caller);
        Add(ClaimTypes.NameIdentifier, caller);
        if (kind is not "")
        {
            Add(ClaimTypes.Role, kind);
        }

        var user = new ClaimsPrincipal(identity);
        features.Set(new Caller(user));
        features.Set<IHttpAuthenticationFeature>(new HttpAuthenticationFeature { User = user });

        // AddClaim copies a claim that does not name its identity.
        void Add(string type, string value) => identity.AddClaim(new Claim(type, value, null, null, null, identity));
    }

    public Task InitializeAsync(AuthenticationScheme scheme, HttpContext context)
    {
        _context = context;
        return Task.CompletedTask;
    }

    public Task<AuthenticateResult> AuthenticateAsync() => Task.FromResult(_context.Features.Get<Caller>() is { } caller
        ? AuthenticateResult.Success(new AuthenticationTicket(caller.User, Scheme))
        : AuthenticateResult.NoResult());

    /// <summary>Status 401 would make a client discard a key that is valid.</summary>
    public Task ChallengeAsync(AuthenticationProperties? properties) => ForbidAsync(properties);

    public Task ForbidAsync(AuthenticationProperties? properties)
    {
        _context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return Task.CompletedTask;
    }

    /// <summary>Another scheme can replace the context's user.</summary>
    private sealed record Caller(ClaimsPrincipal User);
}
