using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>
/// Finds out what a module was doing when it made a call. A runner may report the kind of work in <c>trigger</c>. Otherwise it is inferred
/// from the requests that the module is handling. The details always come from the host. Thread-safe.
/// </summary>
internal sealed class ActionTriggers(CallerSessions sessions, ModuleCommandTable commands)
{
    private const int MaxTriggerLength = 120;

    private readonly List<(string Caller, string Callee)> _remoteCalls = [];
    private readonly List<Activity> _activities = [];

    /// <summary>Notes that a module is handling a schedule, a job or a route, until the result is disposed.</summary>
    /// <param name="kind">As the runner reports it in <c>trigger</c>.</param>
    public IDisposable Begin(string module, string kind, string name, string suffix)
    {
        var activity = new Activity(this, module, kind, name, suffix);
        lock (_activities)
        {
            _activities.Add(activity);
        }

        return activity;
    }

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
            "schedule" => ActivityOf(agent, "schedule", TextOrNull(parameters, "schedule")) ?? "schedule",
            "job" => ActivityOf(agent, "job", TextOrNull(parameters, "job")) ?? "job",
            "route" => ActivityOf(agent, "route") ?? "route",
            "shutdown" => "shutdown",
            "serve" => "serve",
            _ => Command(agent, 0) ?? ActivityOf(agent, "route") ?? RemoteCall(agent) ?? Notification(run)
                ?? ActivityOf(agent, "schedule") ?? ActivityOf(agent, "job") ?? (run == agent.Current ? "serve" : "shutdown"),
        };
        return ModuleText.Cut(trigger, MaxTriggerLength);
    }

    /// <summary>Whether a result of <see cref="Describe"/> names this work, or could have named it in the part that was cut off.</summary>
    public static bool MayInclude(string trigger, string work) =>
        trigger.Contains(work, StringComparison.Ordinal)
        || (trigger.EndsWith("...", StringComparison.Ordinal) && trigger.Split(' ', 2)[0] == work.Split(' ', 2)[0]);

    private static string? Notification(ModuleRun run) => run.Notifications.Oldest() is { } oldest ? $"notification {oldest.Type}" : null;

    /// <param name="session">0 for the oldest of the module's commands.</param>
    private string? Command(ModuleAgent agent, long session)
    {
        var request = sessions.InProgress()
            .Where(command => session == 0 || command.Key == session)
            .Select(static command => command.Value)
            .FirstOrDefault(command => commands.Table.Find(command.Prefix)?.Owner == agent.Name);
        return request is null ? null : $"command '{request.Prefix}' by {request.Caller.Name}";
    }

    private string? RemoteCall(ModuleAgent agent)
    {
        lock (_remoteCalls)
        {
            return _remoteCalls.Find(call => call.Callee == agent.Name).Caller is { } caller ? $"remote call by {caller}" : null;
        }
    }

    /// <summary>Lists all that are in progress unless the runner names one: a guess could blame the wrong caller.</summary>
    private string? ActivityOf(ModuleAgent agent, string kind, string? name = null)
    {
        lock (_activities)
        {
            var found = _activities.FindAll(one => one.Module == agent.Name && one.Kind == kind && (name is null || one.Name == name));
            return found.Count == 0 ? null : string.Join(" or ", found.Select(static one => one.Text).Distinct());
        }
    }

    private sealed record Activity(ActionTriggers Owner, string Module, string Kind, string Name, string Suffix) : IDisposable
    {
        public string Text => $"{Kind} '{Name}'{Suffix}";

        public void Dispose()
        {
            lock (Owner._activities)
            {
                Owner._activities.Remove(this);
            }
        }
    }
}
