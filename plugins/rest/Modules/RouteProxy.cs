using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>Passes requests below <c>module/NAME/routes</c> to that module. The manager matches the path and checks permission.</summary>
/// <param name="host">The manager.</param>
/// <param name="draining">Cancelled when the server begins to stop.</param>
internal sealed partial class RouteProxy(ModuleHost host, CancellationToken draining)
{
    public const string Pattern = RouteScope.Root + "/module/{name}/routes/{**path}";

    // The manager handles 2,048 of these calls at a time. One module's slow routes must leave room for the others.
    private const int MaxPerModule = 1024;
    private const int MaxInTotal = 2048;
    private const int MaxQuotedPath = 200;

    // "", "api", "v2", "module", NAME and "routes".
    private const int RootSegments = 6;

    private static readonly string[] Methods = ["GET", "POST", "PUT", "PATCH", "DELETE"];

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _running = new(StringComparer.Ordinal);
    private int _runningInTotal;

    public IEnumerable<RestRoute> Routes =>
    [
        .. Methods.Select(method => new RestRoute(method, Pattern, "Call a route that a module declares", ForwardAsync)),
        new(RestRoute.OtherMethods, Pattern, "Report the methods of a module's route", RefuseMethodAsync),
    ];

    public static string RootOf(string module) => $"{RouteScope.Root}/module/{Uri.EscapeDataString(module)}/routes";

    public static string DocumentOf(string module) => $"{RouteScope.Root}/module/{Uri.EscapeDataString(module)}/openapi.json";

    /// <summary>The request's path as the client has sent it, before the server decodes it and resolves dot segments.</summary>
    public static string TargetOf(HttpContext context)
    {
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        target = target.IndexOf('?', StringComparison.Ordinal) is >= 0 and var query ? target[..query] : target;
        return target.StartsWith('/') ? target : SchemeAndHost().Replace(target, "");
    }

    public static bool Serves(PathString path) => path.Value?.Split('/') is ["", "api", "v2", "module", _, "routes", ..];

    /// <summary>
    /// The start of a target in absolute form. The server would read a fragment or an unusual host as the end of the path or as its start,
    /// so such a target does not match, and is refused.
    /// </summary>
    [GeneratedRegex(@"\Ahttps?://[A-Za-z0-9._:\[\]-]+(?=/[^#\s]*\z)")]
    private static partial Regex SchemeAndHost();

    /// <summary>The path below the module's root, still percent-encoded, so that <c>%2F</c> and <c>%252F</c> stay distinct.</summary>
    private static string PathOf(HttpContext context)
    {
        var target = TargetOf(context);
        if (!target.StartsWith('/') || RouteHeaderRules.HasDotSegment(target))
        {
            throw ProblemException.BadRequest("the path of a module's route must begin with '/' and must not contain '.' or '..' segments");
        }

        return "/" + target.Split('/', RootSegments + 1).ElementAtOrDefault(RootSegments);
    }

    private static int StatusOf(int errno) =>
        Math.Abs(errno) == ErrorCode.NotSupported ? StatusCodes.Status405MethodNotAllowed : HttpStatus.OfErrno(errno);

    private static ProblemException Overloaded(HttpContext context, string reason)
    {
        context.Response.Headers.RetryAfter = "1";
        return new ProblemException(StatusCodes.Status503ServiceUnavailable, $"{reason}; retry later");
    }

    /// <summary>
    /// An exception's text may hold anything that the module knows, and a read-only key can trigger it. A key for a module also learns
    /// neither why the module does not run, which can quote such a text, nor the sidecar's directory.
    /// </summary>
    private async Task<string> DescribeAsync(HttpContext context, string module, ModuleCallException failed)
    {
        var errno = Math.Abs(failed.Errno);
        var isScoped = Caller.Of(context).Scope is not null;
        if (!isScoped && errno != ErrorCode.InputOutput)
        {
            return failed.Message;
        }

        var features = await ModuleFeatures.ReadAsync(new ClusterView(host), context.RequestAborted);
        var cli = isScoped ? features.PublicCli : features.Cli;
        return errno switch
        {
            ErrorCode.InputOutput => $"the route of module '{module}' failed; for details, run: {cli} module logs {module}",
            ErrorCode.TryAgain => $"module '{module}' is not running or is busy; retry later",
            _ => failed.Message.Replace(features.Cli, cli, StringComparison.Ordinal),
        };
    }

    private async Task ForwardAsync(HttpContext context)
    {
        var module = RouteScope.NameOf(context, "name");
        RouteHeaders.Confine(context.Response);
        Enter(context, module);
        try
        {
            await using var access = new KeyWatch(context, host.Time);
            await using var response = await CallInTurnAsync(context, module, access);
            await new RouteDownload(context, response, access, host.Time).SendAsync(module, draining);
        }
        catch (ModuleCallException failed)
        {
            await AddErrorHeadersAsync(context, module, failed.Errno);
            throw new ProblemException(StatusOf(failed.Errno), await DescribeAsync(context, module, failed), failed.Errno);
        }
        finally
        {
            Leave(module);
        }
    }

    private void Enter(HttpContext context, string module)
    {
        lock (_gate)
        {
            if (_runningInTotal >= MaxInTotal || _running.GetValueOrDefault(module) >= MaxPerModule)
            {
                throw Overloaded(
                    context, $"too many requests to routes are in progress (at most {MaxPerModule} per module and {MaxInTotal} in total)");
            }

            _runningInTotal++;
            _running[module] = _running.GetValueOrDefault(module) + 1;
        }
    }

    private void Leave(string module)
    {
        lock (_gate)
        {
            _runningInTotal--;

            // Clients choose the names, so unused ones must not accumulate.
            if (--_running[module] == 0)
            {
                _running.Remove(module);
            }
        }
    }

    private static RouteCall Describe(HttpContext context, string module)
    {
        var request = context.Request;
        return new RouteCall(module, HttpMethods.IsHead(request.Method) ? "GET" : request.Method.ToUpperInvariant(), PathOf(context))
        {
            QueryText = request.QueryString.Value is ['?', .. var query] ? query : null,
            Origin = request.Headers.Host is [{ Length: > 0 } name] ? $"{request.Scheme}://{name}" : null,
            Headers = RouteHeaders.OfRequest(request),
            Caller = Caller.Of(context).Identity,
            KeyKind = Caller.Of(context).Kind,
            AuditName = AuditLog.NameOf(context),
        };
    }

    /// <summary>Only the manager knows which route matches. It refuses a route that writes, or records it in the audit log.</summary>
    private async Task<RouteCallResponse> CallInTurnAsync(HttpContext context, string module, KeyWatch access)
    {
        var (caller, call) = (Caller.Of(context), Describe(context, module));
        var whole = await RouteUpload.ReadIfShortAsync(context);
        using var turn = caller.Throttle?.CreateTurn();
        if (turn is not null)
        {
            await turn.TakeAsync(context.RequestAborted);
        }

        var upload = whole is null ? new RouteUpload(context, access, turn) : null;
        try
        {
            // A throttled key keeps its turn until the handler returns or times out, even if the client has left. Otherwise, it could
            // fill the module with handlers that ignore the cancellation.
            return await host.OpenRouteAsync(
                call with { Body = whole, MayWrite = caller.MayWriteToRoutes && caller.IsValid() }, upload, context.Request.ContentLength,
                turn is null ? context.RequestAborted : CancellationToken.None);
        }
        catch (ModuleCallException) when (upload?.Failure is { } failure)
        {
            failure.Throw();
            throw;
        }
        catch (ModuleCallException refused) when (Math.Abs(refused.Errno) == ErrorCode.AccessDenied)
        {
            caller.RequireRouteWrite($"{call.Method} {RootOf(call.Module)}{call.Path[..Math.Min(call.Path.Length, MaxQuotedPath)]}");
            AuditLog.RequireValidKey(context);
            throw;
        }
    }

    private async Task AddErrorHeadersAsync(HttpContext context, string module, int errno)
    {
        if (Math.Abs(errno) == ErrorCode.TryAgain)
        {
            context.Response.Headers.RetryAfter = "1";
        }
        else if (Math.Abs(errno) == ErrorCode.NotSupported)
        {
            context.Response.Headers.Allow = await ListMethodsAsync(context, module);
        }
    }

    private async Task RefuseMethodAsync(HttpContext context)
    {
        var module = RouteScope.NameOf(context, "name");
        var methods = await ListMethodsAsync(context, module);
        context.Response.Headers.Allow = methods;
        throw new ProblemException(
            StatusCodes.Status405MethodNotAllowed,
            $"{context.Request.Method} is not allowed for this path; allowed methods: {(methods is "" ? "none" : methods)}");
    }

    private async Task<string> ListMethodsAsync(HttpContext context, string module)
    {
        var segments = PathOf(context).TrimEnd('/').Split('/');
        bool Matches(ModuleFeatures.Route route)
        {
            var pattern = (route.Mount ?? route.Path).TrimEnd('/').Split('/');
            return (route.Mount is null ? pattern.Length == segments.Length : pattern.Length <= segments.Length)
                && pattern.Zip(segments).All(static pair => pair.First is ['{', ..] || pair.First == pair.Second);
        }

        var features = await ModuleFeatures.ReadAsync(new ClusterView(host), context.RequestAborted);
        var routes = features.Routes.Where(route => route.Module == module && Matches(route));
        return string.Join(", ", routes.Select(static route => route.Method).Distinct());
    }
}
