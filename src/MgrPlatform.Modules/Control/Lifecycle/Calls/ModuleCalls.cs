using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.Extensions.Logging;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>One run as the caller of the host: routes its calls (plugin-sdk/protocol, section 4) to the features.</summary>
internal sealed class ModuleCalls(FeatureRegistry features, ModuleAgent agent, Plugin plugin, int run) : IRpcHandler
{
    public ModuleAgent Agent => agent;

    /// <summary>The code of this run. After an upgrade, the agent has a newer one.</summary>
    public Plugin Plugin => plugin;

    public int Run => run;

    /// <summary>This run stays read-only until it ends, which happens after the manager has become active.</summary>
    public bool IsStandbyRun { get; init; }

    /// <summary>Set for a run that loads while another one can change the module's state, until it starts.</summary>
    public LoadedState? LoadedState { get; set; }

    public RunChanges Changes { get; init; } = new(agent, run);

    /// <summary>It has connected with librados, so an outage of the storage can make it fail.</summary>
    public bool UsesStorage { get; set; }

    public RunStreams Streams { get; } = new();

    public async ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken) =>
        await Admit(method, parameters)(this, parameters, cancellationToken);

    async ValueTask<RpcReply> IRpcHandler.CallAsync(
        string method, JsonElement parameters, MessageBody body, CancellationToken cancellationToken)
    {
        Admit(method, parameters);
        return features.Calls.WithBody.TryGetValue(method, out var handler)
            ? await handler(this, parameters, body, cancellationToken)
            : throw new ModuleCallException(-Errno.Invalid, $"'{method}' cannot have a body");
    }

    private CallHandler Admit(string method, JsonElement parameters)
    {
        if (!features.Calls.All.TryGetValue(method, out var call))
        {
            throw new ModuleCallException(-Errno.NotImplemented, $"unknown method '{method}'");
        }

        if (call.Effect >= CallEffect.Report && (agent.IsStandby || IsStandbyRun || run == RunnerStart.DescribingRun))
        {
            throw new ModuleCallException(
                -Errno.TryAgain, $"'{method}' is not allowed on a standby manager or before the module is enabled");
        }

        if (features.CallFilter?.Invoke(method) is { } refusal)
        {
            throw new ModuleCallException(-Errno.NotSupported, refusal);
        }

        // The sandbox adds its marker to the parameters of some calls, which the module has not sent.
        if (parameters.ValueKind != JsonValueKind.Object || !Flag(parameters, ConfinedCalls.Marker))
        {
            agent.Log.UnknownMembers.CheckParameters(method, parameters);
        }

        agent.Account.CountHostCall();
        return call.Handler;
    }

    public void OnResponseSent(string method, JsonElement parameters) =>
        features.AfterCalls.GetValueOrDefault(method)?.Invoke(this, parameters);

    public void OnDiscarded(string reason) => agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, reason);

    public void Notify(string method, JsonElement parameters)
    {
        agent.Log.UnknownMembers.CheckParameters(method, parameters);
        switch (method)
        {
            case "log":
                WriteLog(parameters);
                break;
            case "serve_ended":
                OnServeEnded(parameters);
                break;
            case "config_failed":
                agent.CountFailure($"applying changed options failed: {OptionalText(parameters, "message")}");
                break;
            default:
                features.Notifications.GetValueOrDefault(method)?.Invoke(this, parameters); // A newer SDK may send others.
                break;
        }
    }

    private void WriteLog(JsonElement parameters)
    {
        if (parameters.TryGetProperty("lines", out var lines) && lines.ValueKind == JsonValueKind.Array)
        {
            foreach (var line in lines.EnumerateArray().Where(line => line.ValueKind == JsonValueKind.Object))
            {
                var level = OptionalText(line, "level");
                var source = OptionalText(line, "name");
                var text = OptionalText(line, "message") ?? "";
                if (plugin.IsCephPlugin && CephLogPrefix.Split(agent.Name, text) is { } parts)
                {
                    (level, source, text) = parts;
                }

                agent.Log.Write(ModuleLogLine.Parse(level), source ?? agent.Name, text);
            }
        }

        agent.Log.CountDropped(Number(parameters, "dropped"));
    }

    private void OnServeEnded(JsonElement parameters)
    {
        if (!parameters.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            return; // A serve that has nothing more to do is no fault.
        }

        var message = OptionalText(error, "message") ?? "no reason given";
        agent.CountFailure($"serve failed: {message}");
        if (OptionalText(error, "traceback") is { Length: > 0 } traceback)
        {
            agent.Log.Write(LogLevel.Error, ModuleLog.ServeSource, traceback);
            if (!IsStandbyRun)
            {
                features.Crashed?.Invoke(agent.Name, "serve", agent.Secrets.Apply(traceback));
            }
        }

        // ceph-mgr's health text begins with the exception message, and monitoring tools expect it there.
        agent.Fault(
            run,
            agent.Plugin is { IsCephPlugin: true } && message.Split(": ", 2) is [var type, { Length: > 0 } words]
                ? $"{words} ({type} in serve)"
                : $"serve failed: {message}{agent.Ports.ExplainConflict(message)}");
    }
}
