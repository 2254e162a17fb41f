using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The cluster and the stored settings that a module finds when it starts.</summary>
public sealed class TestHostSetup
{
    internal const string ManagerId = "x";

    /// <summary>
    /// The path of <c>plugin.json</c>, which turns on the manager's checks: a call needs its capability, and a command's arguments and an
    /// option's value must fit their declarations. A relative path is looked up in the tests' directory and those above it.
    /// </summary>
    public string? Manifest { get; set; }

    /// <summary>
    /// The path of a file from <c>mgrp snapshot</c>, which supplies what <see cref="Documents"/> and <see cref="Metadata"/> lack.
    /// A relative path is looked up like <see cref="Manifest"/>.
    /// </summary>
    public string? Snapshot { get; set; }

    /// <summary>Documents as JSON text, by name: <c>Documents["health"] = """{"status": "HEALTH_OK"}"""</c>.</summary>
    public IDictionary<string, string> Documents { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Stored options of the module, as text.</summary>
    public IDictionary<string, string> Options { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The module's key-value pairs.</summary>
    public IDictionary<string, string> Store { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Ceph's own options, by name.</summary>
    public IDictionary<string, JsonNode> CephOptions { get; } = new Dictionary<string, JsonNode>(StringComparer.Ordinal);

    /// <summary>Daemons' metadata as JSON text, by <c>osd.0</c>.</summary>
    public IDictionary<string, string> Metadata { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The hosts with their daemons, as a JSON list.</summary>
    public string Servers { get; set; } = "[]";

    /// <summary>What <c>GetCountersAsync</c> reads, as JSON text.</summary>
    public string Counters { get; set; } = "{}";

    /// <summary>Handles the commands that the module sends. By default, every command fails with -22.</summary>
    public Func<CephTarget, JsonObject, CommandReply>? AnswerCommand { get; set; }

    /// <summary>Handles calls to other modules, given the module, method and arguments. By default, there are no other modules.</summary>
    public Func<string, string, JsonArray, JsonNode?>? AnswerRemote { get; set; }

    /// <summary>Handles calls to other modules' routes. It can throw <see cref="ModuleCallException"/>; the default is -2.</summary>
    public Func<RouteCall, RouteCallResult>? AnswerRoute { get; set; }

    /// <summary>
    /// Methods of the runner protocol (<c>set_store</c>, <c>send_command</c> …) that the manifest is to deny: the call then fails with -13.
    /// </summary>
    public ISet<string> Denied { get; } = new HashSet<string>(StringComparer.Ordinal);

    /// <summary>State that the module imports before it starts, as after a reload.</summary>
    public JsonNode? State { get; set; }

    /// <summary>The module's name, unless a <see cref="Manifest"/> gives it.</summary>
    public string ModuleName { get; set; } = "module_under_test";

    /// <summary>The clock that the module sees. The default is a <see cref="ManualTimeProvider"/> if the module has a schedule.</summary>
    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>Replaces services of the module's constructor with fakes. It runs after the module's own registrations.</summary>
    public Action<IServiceCollection>? ConfigureServices { get; set; }
}
