using System.Net;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Lets a request pass that brings a valid key, in Kraken's headers or as a bearer token.</summary>
internal sealed class Gatekeeper(ApiKeyStore keys, FailureLimiter failures, Func<bool> isEnabled)
{
    private const string Bearer = "Bearer ";
    private const int MaxCredentialLength = 512;

    public void Check(HttpContext context)
    {
        if (IsFromAnotherSite(context.Request))
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, "pages of other sites may not use this interface");
        }

        var caller = isEnabled() ? Identify(context) : new Caller("", IsReadOnly: false);
        if (caller.IsReadOnly && !HttpMethods.IsGet(context.Request.Method))
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, $"the key '{caller.Name}' may only read");
        }

        context.Features.Set(caller);
    }

    /// <summary>Browsers say so. The first header holds behind a proxy too, and is not sent over plain HTTP.</summary>
    private static bool IsFromAnotherSite(HttpRequest request) => request.Headers["Sec-Fetch-Site"] is [var site, ..]
        ? site is not ("same-origin" or "none")
        : request.Headers.Origin is [var origin, ..] && origin != $"{request.Scheme}://{request.Host}";

    private Caller Identify(HttpContext context)
    {
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (failures.Wait(address) is { } wait)
        {
            context.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds)
                .ToString(System.Globalization.CultureInfo.InvariantCulture);
            throw new ProblemException(
                StatusCodes.Status429TooManyRequests, "too many failed logins from this address; wait a minute and check the key");
        }

        var (name, key) = Credentials(context.Request);
        if (name.Length + key.Length <= MaxCredentialLength && name.Length > 0 && keys.IsValid(name, key))
        {
            return new Caller(name, keys.IsReadOnly(name));
        }

        // A request without any key is a mistake, not a guess.
        if (name.Length > 0)
        {
            failures.Failed(address);
        }

        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"rest\"";
        throw new ProblemException(
            StatusCodes.Status401Unauthorized,
            "send a valid API key: headers X-Username and X-Apikey, or Authorization: Bearer NAME:KEY. "
            + "An operator creates one with: ceph tell mgr auth_key_create NAME");
    }

    private static (string Name, string Key) Credentials(HttpRequest request)
    {
        var authorization = request.Headers.Authorization.ToString();
        if (authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase))
        {
            var token = authorization[Bearer.Length..].Trim();
            var colon = token.IndexOf(':', StringComparison.Ordinal);
            return colon > 0 ? (token[..colon], token[(colon + 1)..]) : (token, "");
        }

        return (request.Headers["X-Username"].ToString(), request.Headers["X-Apikey"].ToString());
    }
}
