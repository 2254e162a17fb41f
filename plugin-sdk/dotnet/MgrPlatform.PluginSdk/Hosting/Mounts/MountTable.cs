using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>
/// The methods of a module that create mounted applications. Every module runs this class, so it must not name a type of ASP.NET Core.
/// </summary>
internal sealed class MountTable
{
    private const string Builder = "Microsoft.AspNetCore.Builder.WebApplicationBuilder";
    private const string Application = "Microsoft.AspNetCore.Builder.WebApplication";

    private readonly Dictionary<string, MountedApplication> _applications = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];
    private readonly MountOwner _owner;

    public MountTable(MountOwner owner, DeclarationErrors errors)
    {
        _owner = owner;
        foreach (var method in owner.Module.GetType().GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<ModuleMountAttribute>() is { } mount)
            {
                errors.Collect(() => Add(method, mount));
            }
        }
    }

    public bool IsEmpty => _applications.Count == 0;

    /// <summary>Completes when every application that was started has stopped.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    public static bool IsRequest(string method, JsonElement parameters) =>
        method == "route" && Replies.Member(parameters, "mount") is not null;

    public JsonNode Declarations() => _declarations.DeepClone();

    /// <param name="run">Runs one application as background work, and reports its failure.</param>
    /// <param name="stopping">Stops the applications.</param>
    public void Start(Func<Func<Task>, Task> run, CancellationToken stopping) =>
        Ended = Task.WhenAll(_applications.Values.Select(application => run(() => application.RunAsync(stopping))));

    /// <summary>Handles <c>await_mounts</c>. It keeps waiting if one fails to start, because the host then ends the run.</summary>
    public async Task<JsonObject> WaitForStartAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_applications.Values.Select(static one => one.Started)).WaitAsync(cancellationToken).ConfigureAwait(false);
        return [];
    }

    /// <summary>Waits for the applications, which were asked to stop. After the timeout, it cancels what they are still doing.</summary>
    public async Task WaitForStopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        await Ended.WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Ended.IsCompleted)
        {
            _owner.Module.Log.LogWarning("A mounted application did not stop within {Seconds:0.#} s", timeout.TotalSeconds);
            ForceStop();
        }
    }

    public void ForceStop()
    {
        foreach (var application in _applications.Values)
        {
            application.ForceStop();
        }
    }

    /// <summary>It runs none of the module's code on the calling thread.</summary>
    public Task<JsonObject> HandleAsync(JsonElement parameters, RouteBodies bodies, CancellationToken cancellationToken)
    {
        var path = Replies.Text(parameters, "route") ?? "";
        var application = _applications.GetValueOrDefault(path)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, $"the module has no mount '{path}'");
        return application.HandleAsync(parameters, bodies, cancellationToken);
    }

    private static ModuleCallException Invalid(MethodInfo method, string problem) =>
        new(-ErrorCode.Invalid, $"{method.DeclaringType?.Name}.{method.Name} {problem}");

    private static bool HasSignature(MethodInfo method)
    {
        var type = method.ReturnType;
        var result = type is { Namespace: "System.Threading.Tasks", GenericTypeArguments: [var awaited] } ? awaited : type;
        return !method.IsGenericMethodDefinition && result.FullName == Application
            && method.GetParameters() is [{ ParameterType.FullName: Builder }];
    }

    private void Add(MethodInfo method, ModuleMountAttribute mount)
    {
        if (!HasSignature(method))
        {
            throw Invalid(method, $"has [ModuleMount]; declare it as 'WebApplication {method.Name}(WebApplicationBuilder builder)'.");
        }

        // ASP.NET Core keeps an application's types in static caches. Under a debugger, the module is the entry assembly and may leak.
        var assembly = _owner.Module.GetType().Assembly;
        if (assembly.IsCollectible && assembly != Assembly.GetEntryAssembly())
        {
            throw Invalid(
                method, "needs a separate process, because ASP.NET Core cannot be unloaded; remove \"isolation\" from plugin.json.");
        }

        if (!_applications.TryAdd(mount.Path ?? "", new MountedApplication(_owner, method)))
        {
            throw Invalid(method, $"is a second application at '{mount.Path}'; remove one.");
        }

        // The host checks the values, and has the defaults.
        KeyValuePair<string, JsonNode?>[] members =
        [
            new("path", mount.Path),
            new("desc", mount.Description),
            new("read_perm", mount.ReadPermission),
            new("write_perm", mount.WritePermission),
            new("max_body_bytes", mount.MaxBodyBytes == 0 ? null : mount.MaxBodyBytes),
            new("body_headers", mount.BodyHeaders is [_, ..] headers ? ProtocolJson.From(headers) : null),
            new("openapi", mount.OpenApi),
        ];
        _declarations.Add((JsonNode)new JsonObject(members.Where(static member => member.Value is not null)));
    }
}
