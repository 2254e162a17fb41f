using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.TestKit.Sdk;

/// <summary>What a module finds when it starts in a <see cref="FakeModuleHost{TModule}"/>.</summary>
public sealed class FakeHostSetup
{
    /// <summary>Documents as JSON text, by name.</summary>
    public IDictionary<string, string> Documents { get; } = new Dictionary<string, string>();

    /// <summary>Values are passed unchanged, so a duration or size has no unit.</summary>
    public IDictionary<string, string> Options { get; } = new Dictionary<string, string>();

    public IDictionary<string, string> Store { get; } = new Dictionary<string, string>();

    /// <summary>The <c>stored_json</c> of <c>initialize</c>.</summary>
    public string? StoredForm { get; set; }

    /// <summary>The hosts with their daemons, as a JSON list.</summary>
    public string Servers { get; set; } = "[]";

    /// <summary>Handles the commands that the module sends.</summary>
    public Func<CephTarget, JsonObject, CommandReply> AnswerCommand { get; set; } =
        static (_, command) => CommandReply.Failure(ErrorCode.Invalid, $"the test has no reply for '{command["prefix"]}'");

    /// <summary>Handles calls to other modules' routes.</summary>
    public Func<RouteCall, RouteCallResult> AnswerRoute { get; set; } =
        static call => throw new ModuleCallException(-ErrorCode.NotFound, $"there is no module {call.Module}");

    /// <summary>Replaces <see cref="AnswerRoute"/>, with the bodies as streams. A null stream leaves the result's own body.</summary>
    public Func<RouteCall, Stream, Task<(RouteCallResult Head, Stream? Body)>>? AnswerRouteStream { get; set; }

    /// <summary>Methods of the runner protocol that fail with EACCES.</summary>
    public ISet<string> Denied { get; } = new HashSet<string>();

    /// <summary>Called with the key before each write to the store, which waits for the result, as it would for the monitors.</summary>
    public Func<string, Task> BeforeStoreWrite { get; set; } = static _ => Task.CompletedTask;

    /// <summary>State that the module imports before it starts, as after a reload.</summary>
    public JsonNode? State { get; set; }

    public bool IsStandby { get; set; }

    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>Runs after the module's own registrations.</summary>
    public Action<IServiceCollection>? ConfigureServices { get; set; }
}
