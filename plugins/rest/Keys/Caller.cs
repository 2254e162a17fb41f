using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The key that authenticated a request.</summary>
/// <param name="Name">The key's name. Empty when authentication is disabled.</param>
/// <param name="IsReadOnly">True for every key but a full one, so that no check for a full key passes a module's key.</param>
/// <param name="IsValid">False once the key is deleted or expired or, for a caller without a key, once authentication is enabled.</param>
internal sealed record Caller(string Name, bool IsReadOnly, Func<bool> IsValid)
{
    /// <summary>The caller that modules see. It stays the same when its key is replaced by one with another name.</summary>
    public string Identity { get; init; } = Name;

    /// <summary>Null unless the key is for one module.</summary>
    public KeyScope? Scope { get; init; }

    /// <summary>Null unless the key is for one module.</summary>
    public KeyThrottle? Throttle { get; init; }

    public ApiKeyKind Kind => this switch
    {
        { Scope.IsAdmin: true } => ApiKeyKind.ModuleAdmin,
        { Scope: not null } => ApiKeyKind.Module,
        { IsReadOnly: true } => ApiKeyKind.ReadOnly,
        _ => ApiKeyKind.Full,
    };

    /// <summary>Whether the key may call a module's route that has the permission <c>rw</c>.</summary>
    public bool MayWriteToRoutes => !(Scope?.IsReadOnly ?? IsReadOnly);

    public static Caller Of(HttpContext context) => context.Features.GetRequiredFeature<Caller>();

    /// <summary>Names this caller in a command that is sent for it. It replaces what the client may have put there.</summary>
    public void Sign(JsonObject command)
    {
        const string Member = "mgrp_caller";
        command.Remove(Member);
        if (Name.Length > 0)
        {
            command[Member] = new JsonObject { ["identity"] = Identity, ["key"] = Name };
        }
    }

    public void RequireFullKey(string what)
    {
        if (IsReadOnly)
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, $"{what} requires a full API key; key '{Name}' is read-only");
        }
    }

    /// <summary>Checks that the key may call a module's route that has the permission <c>rw</c>.</summary>
    public void RequireRouteWrite(string what)
    {
        if (Scope is null)
        {
            RequireFullKey(what);
        }
        else if (Scope.IsReadOnly)
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, $"{what} requires write permission; key '{Name}' is read-only");
        }
    }
}
