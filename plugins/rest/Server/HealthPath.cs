using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>Tells a load balancer that this manager serves the API. It needs no key, so its response is always the same.</summary>
internal static class HealthPath
{
    public const string Path = "/healthz";

    /// <returns>False when the request is for something else.</returns>
    public static bool TryServe(HttpContext context)
    {
        var request = context.Request;
        if (request.Path.Value != Path || !(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)))
        {
            return false;
        }

        context.Response.Headers.CacheControl = "no-store";
        context.Response.ContentLength = 0;
        return true;
    }
}
