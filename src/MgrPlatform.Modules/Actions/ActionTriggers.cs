using System.Text.Json;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Services;
using static MgrPlatform.Modules.Services.CallParameters;

namespace MgrPlatform.Modules.Actions;

/// <summary>
/// Finds out what a module was doing when it made a call. A runner may report the kind of work in <c>trigger</c>. Otherwise it is inferred
/// from the requests that the module is handling. The details always come from the host. Safe from any thread.
/// </summary>
internal sealed class ActionTriggers(HostContext context)
{
    private const int LongestTrigger = 120;

    private readonly List<(string Caller, string Callee)> _remoteCalls = [];

    public void BeginRemoteCall(string caller, string callee)
    {
        lock (_remoteCalls)
        {
            _remoteCalls.Add((caller, callee));
        }
    }

    public void EndRemoteCall(string caller, string callee)
    {
        lock (_remoteCalls)
        {
            _remoteCalls.Remove((caller, callee));
        }
    }

    public string Describe(ModuleAgent agent, int runNumber, JsonElement parameters)
    {
        if (!agent.Runs.TryFind(runNumber, out var run))
        {
            return "load";
        }

        var trigger = TextOrNull(parameters, "trigger") switch
        {
            "command" => Command(agent, Number(parameters, "session")) ?? "command",
            "notify" => Notification(run) ?? "notification",
            "remote" => RemoteCall(agent) ?? "remote call",
            "shutdown" => "shutdown",
            "serve" => "serve",
            _ => Command(agent, 0) ?? RemoteCall(agent) ?? Notification(run) ?? (run == agent.Current ? "serve" : "shutdown"),
        };
        return ActionText.Cut(trigger, LongestTrigger);
    }

    private static string? Notification(ModuleRun run) => run.Notifications.Oldest() is { } oldest ? $"notification {oldest.Type}" : null;

    /// <param name="session">0 for the oldest of the module's commands.</param>
    private string? Command(ModuleAgent agent, long session)
    {
        var request = context.Sessions.InProgress()
            .Where(command => session == 0 || command.Key == session)
            .Select(static command => command.Value)
            .FirstOrDefault(command => context.Commands.Table.Find(command.Prefix)?.Owner == agent.Name);
        return request is null ? null : $"command '{request.Prefix}' by {request.Caller.Entity}";
    }

    private string? RemoteCall(ModuleAgent agent)
    {
        lock (_remoteCalls)
        {
            return _remoteCalls.Find(call => call.Callee == agent.Name).Caller is { } caller ? $"remote call by {caller}" : null;
        }
    }
}
