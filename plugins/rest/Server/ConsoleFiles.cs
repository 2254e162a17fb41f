using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>The console's static files. They contain no cluster data, and are served without a key.</summary>
internal sealed class ConsoleFiles(string folder)
{
    public const string Root = "/console/";

    private static readonly Dictionary<string, (string File, string Type)> Files = new(StringComparer.Ordinal)
    {
        [Root] = ("index.html", "text/html"),
        [Root + "console.js"] = ("console.js", "text/javascript"),
        [Root + "console.css"] = ("console.css", "text/css"),
        [Root + "icon.svg"] = ("icon.svg", "image/svg+xml"),
    };

    /// <returns>False when the request is for something else.</returns>
    public async Task<bool> TryServeAsync(HttpContext context)
    {
        var (path, response) = (context.Request.Path.Value ?? "", context.Response);
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            return false;
        }

        if (path is "/" or "/console" && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal))
        {
            response.Redirect(Root[1..]);
            return true;
        }

        if (!Files.TryGetValue(path, out var known))
        {
            return false;
        }

        var file = Path.Combine(folder, known.File);
        if (!File.Exists(file))
        {
            throw ProblemException.NotFound(
                "this build of mgrp does not include the console; install Node.js 26 or later and npm, and rebuild");
        }

        response.ContentType = $"{known.Type}; charset=utf-8";
        response.Headers.CacheControl = "no-cache";
        response.Headers.ContentSecurityPolicy = "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        await response.SendFileAsync(file, context.RequestAborted);
        return true;
    }
}
