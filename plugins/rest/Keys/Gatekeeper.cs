using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Unicode;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Authenticates a request by its API key: in Kraken's headers, as a bearer token or with basic authentication.</summary>
/// <param name="allowedHosts">Host names that are served while authentication is disabled, besides those of this host.</param>
internal sealed class Gatekeeper(ApiKeyStore keys, FailureLimiter failures, Func<bool> isEnabled, Func<string> allowedHosts)
{
    private const int MaxCredentialLength = 512;

    /// <inheritdoc cref="ModuleFeatures.PublicCli"/>
    public string Cli { get; init; } = "ceph";

    public static ProblemException Unauthorized(HttpContext context, string advice)
    {
        // No Basic challenge: a browser would show its own login dialog in front of the console.
        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"rest\"";
        return new ProblemException(
            StatusCodes.Status401Unauthorized,
            $"missing or invalid API key; send 'Authorization: Bearer NAME:KEY', or the headers X-Username and X-Apikey. {advice}");
    }

    public Func<AllowedOrigins> Origins { get; init; } = static () => new AllowedOrigins("");

    /// <returns>False if the response is complete, as for a browser's preflight request.</returns>
    public bool Check(HttpContext context)
    {
        var (isCrossSite, isPreflight) = (IsFromAnotherSite(context.Request), false);
        if (isCrossSite && !Origins().TryAllow(context, out isPreflight))
        {
            throw new ProblemException(
                StatusCodes.Status403Forbidden,
                RouteProxy.Serves(context.Request.Path)
                    ? "cross-site requests are not allowed from this origin; add it to the option mgr/rest/allowed_origins"
                    : "cross-site requests are not allowed");
        }

        if (isPreflight)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return false;
        }

        // A browser adds basic credentials that it has stored, also to a request of another site.
        var caller = isEnabled() ? Identify(context, allowsBasic: !isCrossSite) : Anonymous(context.Request);
        caller.Throttle?.Admit(context);
        if (caller.Scope is { } scope && !scope.AllowsTarget(RouteProxy.TargetOf(context)))
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, DescribeScope(caller.Name, scope, RouteProxy.TargetOf(context)));
        }

        var isRead = HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);
        if (!isRead && !RouteProxy.Serves(context.Request.Path))
        {
            caller.RequireFullKey(context.Request.Method);
        }

        context.Features.Set(caller);
        return true;
    }

    /// <summary>
    /// Detects a browser's cross-site request. <c>Sec-Fetch-Site</c> also works behind a proxy, but browsers do not send it over plain
    /// HTTP, so <c>Origin</c> is the fallback.
    /// </summary>
    private static bool IsFromAnotherSite(HttpRequest request) => request.Headers["Sec-Fetch-Site"] is [var site, ..]
        ? site is not ("same-origin" or "none")
        : request.Headers.Origin is [var origin, ..] && origin != $"{request.Scheme}://{request.Host}";

    /// <summary>Writes <c>NAME:KEY</c> as UTF-8. Every request passes here, so it allocates nothing.</summary>
    /// <returns>The length; 0 if the credentials are too long or are not valid base64.</returns>
    private static int ReadCredentials(IHeaderDictionary headers, bool allowsBasic, Span<byte> bytes)
    {
        const string Bearer = "Bearer ";
        const string Basic = "Basic ";
        int length;
        var authorization = headers.Authorization.ToString().AsSpan();
        if (authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase))
        {
            return Encoding.UTF8.TryGetBytes(authorization[Bearer.Length..].Trim(), bytes, out length) ? length : 0;
        }

        // Next to the key headers, basic credentials are those of a proxy.
        var name = headers["X-Username"].ToString();
        if (allowsBasic && name.Length == 0 && authorization.StartsWith(Basic, StringComparison.OrdinalIgnoreCase))
        {
            return Convert.TryFromBase64Chars(authorization[Basic.Length..], bytes, out length) ? length : 0;
        }

        return Utf8.TryWrite(bytes, CultureInfo.InvariantCulture, $"{name}:{headers["X-Apikey"].ToString()}", out length) ? length : 0;
    }

    /// <summary>The console asks for the session when a user logs in, and shows this message as it is.</summary>
    private static string DescribeScope(string name, KeyScope scope, string target) => target == RouteScope.Root + "/session"
        ? $"This key is only for the API of module '{scope.Module}'. The console needs a full or a read-only key."
        : $"key '{name}' may use only the paths below {RouteProxy.RootOf(scope.Module)}{scope.PathPrefix}, "
            + $"which {RouteProxy.DocumentOf(scope.Module)} describes";

    /// <summary>A web page whose DNS name resolves to this server counts as same-origin (DNS rebinding), so check the name.</summary>
    private Caller Anonymous(HttpRequest request)
    {
        var host = request.Host.Host;
        var known = $"localhost {Dns.GetHostName()} {allowedHosts()}".Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        var isKnown = host.Length == 0 || IPAddress.TryParse(host, out _)
            || known.Any(name => name == "*" || name.TrimEnd('.').Equals(host.TrimEnd('.'), StringComparison.OrdinalIgnoreCase));
        return isKnown ? new Caller("", IsReadOnly: false, IsValid: () => !isEnabled()) : throw new ProblemException(
            StatusCodes.Status403Forbidden,
            $"host name '{host}' is not allowed while authentication is disabled; add it to the option mgr/rest/allowed_hosts");
    }

    /// <summary>The user of a module's API must not be advised to get a full key.</summary>
    private string KeyAdvice(HttpContext context) => $"To create a key, run: {Cli} auth_key_create NAME"
        + (KeyScope.FindModule(RouteProxy.TargetOf(context)) is { } module ? $" --module {module}" : "");

    private Caller Identify(HttpContext context, bool allowsBasic)
    {
        Span<byte> buffer = stackalloc byte[MaxCredentialLength];
        var credentials = buffer[..ReadCredentials(context.Request.Headers, allowsBasic, buffer)];
        var mark = KeyMark.Of(credentials);
        return keys.FindVerified(mark) ?? Verify(context, Encoding.UTF8.GetString(credentials).Split(':', 2), mark);
    }

    private Caller Verify(HttpContext context, string[] credentials, KeyMark mark)
    {
        var (name, key) = (credentials[0], credentials.ElementAtOrDefault(1) ?? "");

        // A request without any key is a mistake, not a guess.
        if (name.Length == 0)
        {
            throw Unauthorized(context, KeyAdvice(context));
        }

        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        ProblemException Refusal() => Unauthorized(
            context,
            (keys.FindExpiry(name, mark) is { } expiry ? $"Key '{name}' expired at {KeyRecord.Stamp(expiry)}. " : "") + KeyAdvice(context));
        if (failures.HasFailed(address, mark))
        {
            throw Refusal();
        }

        if (failures.Wait(address, name) is { } wait)
        {
            context.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            throw new ProblemException(
                StatusCodes.Status429TooManyRequests, "too many invalid API keys from this address; check the key and retry in a minute");
        }

        if (keys.Verify(name, key, mark) is { } caller)
        {
            return caller;
        }

        failures.Failed(address, name, mark);
        throw Refusal();
    }
}
