using MgrPlatform.Plugins.Rest.Modules;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The option <c>allowed_origins</c>: the web pages that may call a module's routes from another origin.</summary>
internal sealed class AllowedOrigins
{
    private static readonly TimeSpan PreflightLifetime = TimeSpan.FromMinutes(10);

    private readonly HashSet<(string Module, string Origin)> _allowed = [];
    private readonly List<string> _problems = [];

    /// <param name="option">Entries of the form <c>MODULE=ORIGIN</c>.</param>
    public AllowedOrigins(string option)
    {
        Option = option;
        var entries = option.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        foreach (var (index, entry) in entries.Index())
        {
            if (entry.Split('=', 2) is [var module, var text] && KeyScope.FindModule(RouteProxy.RootOf(module)) == module
                && Server.ServerNames.ParseUrl(text) is { } url)
            {
                // As a browser writes it: in lowercase ASCII, and without the default port.
                var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost;
                _allowed.Add((module, $"{url.Scheme}://{host}{(url.IsDefaultPort ? "" : $":{url.Port}")}"));
            }
            else
            {
                // The entry is not repeated, because it may contain a password.
                _problems.Add(
                    $"entry {index + 1} of mgr/rest/allowed_origins is ignored, because it is not of the form MODULE=https://HOST[:PORT]");
            }
        }
    }

    public string Option { get; }

    /// <summary>A warning for each entry that is ignored.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Adds the headers of CORS if the request is from an allowed origin to the routes of its module.</summary>
    /// <param name="context">A request from another site.</param>
    /// <param name="isPreflight">The request only asks for those headers.</param>
    public bool TryAllow(HttpContext context, out bool isPreflight)
    {
        var target = RouteProxy.TargetOf(context);
        isPreflight = false;
        if (KeyScope.FindModule(target) is not { } module || !RouteProxy.Serves(context.Request.Path)
            || RouteHeaderRules.HasDotSegment(target) || !_allowed.Contains((module, context.Request.Headers.Origin.ToString())))
        {
            return false;
        }

        // The policy allows no credentials, so a page can send only a key that its own script has.
        var policy = new CorsPolicyBuilder().SetIsOriginAllowed(static _ => true).AllowAnyMethod().AllowAnyHeader()
            .WithExposedHeaders("*").SetPreflightMaxAge(PreflightLifetime).Build();
        var cors = new CorsService(Options.Create(new CorsOptions()), NullLoggerFactory.Instance);
        var result = cors.EvaluatePolicy(context, policy);
        cors.ApplyResult(result, context.Response);
        isPreflight = result.IsPreflightRequest;
        return true;
    }
}
