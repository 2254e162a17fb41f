using System.Text.Json.Nodes;
using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>The sandbox of a forked Python runner, which installs it itself (mgrp_runtime/sandbox.py) before it loads the module.</summary>
internal static class ForkedSandbox
{
    /// <summary>Without Landlock's signal scope, only the manager's supervision lets a module signal its own children.</summary>
    public static bool IsPossible(Confinement confinement) =>
        confinement.Kernel.HasSeccomp && (confinement.Kernel.ScopesSignals || !confinement.Sandbox.Programs);

    public static JsonObject Describe(Confinement confinement)
    {
        var rules = confinement.Rules;
        var filter = SeccompFilter.Of(confinement.Sandbox, confinement.Kernel, FilterMode.SelfInstalled);
        return new JsonObject
        {
            ["handled"] = new JsonArray(rules.HandledFiles, rules.HandledNetwork, rules.Scopes),
            ["file_rights"] = LandlockRules.FileRights,
            ["paths"] = new JsonArray([.. rules.Paths.Select(static rule => new JsonArray(rule.Path, rule.Rights))]),
            ["ports"] = new JsonArray([.. rules.Ports.Select(static rule => new JsonArray(rule.Port, rule.Rights))]),
            ["limits"] = new JsonArray([.. ProcessLimits.Limits.Select(static limit => new JsonArray(limit.Resource, limit.Limit))]),
            ["capabilities"] = ProcessLimits.KeptCapabilities,
            ["filter"] = Convert.ToHexString(filter.Compile()),
            ["placeholders"] = new JsonArray(SeccompFilter.OwnProcess, SeccompFilter.OwnGroup),
            ["seccomp_call"] = SystemCall.Seccomp.Number,
            ["supervisor"] = ForkedSupervisor.SocketOf(confinement),
            ["manager"] = Environment.ProcessId,
        };
    }
}
