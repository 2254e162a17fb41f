using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>Copies the headers that <see cref="RouteHeaderRules"/> allows between a client and a module's route.</summary>
internal static class RouteHeaders
{
    private const string Policy = "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    public static Dictionary<string, string> OfRequest(HttpRequest request) => request.Headers
        .Where(static header => RouteHeaderRules.ReachesModule(header.Key))
        .ToDictionary(static header => header.Key.ToLowerInvariant(), static header => header.Value.ToString());

    /// <summary>Gives the response an origin of its own, in which a browser runs no script and loads nothing.</summary>
    public static void Confine(HttpResponse response)
    {
        response.Headers.ContentSecurityPolicy = Policy;
        response.Headers.CacheControl = "no-store";
        response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
        response.Headers["Referrer-Policy"] = "no-referrer";
    }

    /// <exception cref="ProblemException">502: the module's response cannot be sent. Nothing of it has been copied then.</exception>
    public static void CopyResponse(RouteCallResponse result, string module, HttpResponse response)
    {
        ProblemException Invalid(string what) => new(StatusCodes.Status502BadGateway, $"module '{module}' returned {what}");
        if (result.Status is < 200 or > 599)
        {
            throw Invalid($"the status {result.Status}; it must be between 200 and 599");
        }

        try
        {
            foreach (var (name, value) in RouteHeaderRules.ForClient(result.Headers, RouteProxy.RootOf(module)))
            {
                response.Headers[name] = name == "vary" ? StringValues.Concat(response.Headers.Vary, value) : value; // CORS has set it.
            }
        }
        catch (FormatException error)
        {
            throw Invalid(error.Message);
        }

        response.StatusCode = result.Status;
    }
}
