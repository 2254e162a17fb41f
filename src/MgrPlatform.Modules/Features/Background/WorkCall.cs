using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Background;

/// <param name="Kind">The request's method: <c>schedule</c> or <c>job</c>.</param>
/// <param name="FailureKey">Its name in <see cref="IBackgroundWork.FindFailing"/>.</param>
/// <param name="TriggerSuffix">Follows the name in the action log.</param>
internal sealed record WorkItem(string Kind, string Name, string FailureKey, TimeSpan Timeout, string TriggerSuffix);

/// <param name="Error">Empty for a success.</param>
/// <param name="Value">Undefined if the handler has given up.</param>
internal sealed record WorkResult(string Error, JsonElement Value = default);

/// <summary>One request for background work. It lasts until the handler has returned or its process is gone, so none overlap.</summary>
internal sealed class WorkCall(
    HostEnvironment env, WorkOptions options, ActionTriggers triggers, ModuleAgent agent, ModuleRun run, WorkItem work)
{
    public const string Stopped = "it was interrupted, because the module was stopped or reloaded";
    public const string Exited = "it was interrupted, because the module exited";

    private const int MaxErrorLength = 500;

    /// <summary>A response that was sent just before the process exited may still be in transit.</summary>
    private static readonly TimeSpan LastResponseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Called when the request is sent.</summary>
    public Action? Sent { get; init; }

    /// <summary>Whether the work is no longer wanted. An exception is then the usual way to stop, and not a failure.</summary>
    public Func<bool> MayGiveUp { get; init; } = static () => false;

    private TimeSpan Limit => run.IsDebugged ? Timeout.InfiniteTimeSpan : work.Timeout;

    private HandlerName Subject => new(work.Kind, work.Name);

    private string TimedOut => $"it did not finish within its timeout of {work.Timeout.TotalSeconds:0.###} s";

    /// <returns>Null if the module could not take the request.</returns>
    public async Task<WorkResult?> RunAsync(Action<Utf8JsonWriter> writeParameters)
    {
        if (run.Runner.Ended.IsCompleted || !run.TryEnter())
        {
            return null;
        }

        using var trigger = triggers.Begin(agent.Name, work.Kind, work.Name, work.TriggerSuffix);
        RunnerCall call;
        Task ended;
        string? cancelled;
        try
        {
            call = run.Runner.Begin(work.Kind, writer =>
            {
                writeParameters(writer);
                writer.WriteNumber("deadline_ms", run.IsDebugged ? int.MaxValue : (long)Math.Max(1, work.Timeout.TotalMilliseconds));
            });
            if (call.IsUnsent)
            {
                return null;
            }

            Sent?.Invoke();
            ended = Task.WhenAny(call.Reply, run.Runner.Ended);
            cancelled = await SuperviseAsync(call, ended);
        }
        finally
        {
            run.Leave(); // From here on, a reload shuts the run down without waiting for the handler.
        }

        await ended;
        var (error, details) = await ReadErrorAsync(call);
        if (cancelled is null && error is not (null or Stopped or Exited) && MayGiveUp())
        {
            agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"the {Subject} was cancelled, and ended with: {error}");
            return new WorkResult("");
        }

        if ((cancelled ?? error) is { } failure)
        {
            return new WorkResult(ReportFailure(failure, cancelled ?? details));
        }

        var result = await call.Reply;
        agent.Log.UnknownMembers.CheckResult(work.Kind, result);
        return new WorkResult("", result);
    }

    /// <returns>The failure as it may be stored and shown.</returns>
    public string ReportFailure(string failure, string? details = null)
    {
        if (failure == Stopped)
        {
            // It is not counted, because the handler has done nothing wrong.
            agent.Log.Write(LogLevel.Error, ModuleLog.HostSource, $"the {Subject} failed: {failure}");
            agent.Account.SetLastError($"{Subject}: {failure}", env.Time.GetUtcNow());
        }
        else if (failure == TimedOut)
        {
            run.Failures.ReportTimeout(Subject, $"the {Subject} failed: {failure}");
        }
        else
        {
            run.Failures.Report(Subject, failure, details);
        }

        var reason = ModuleText.Cut(agent.Secrets.Apply(failure), MaxErrorLength);
        if (!run.Closed.IsCompleted && failure != Exited)
        {
            agent.Runs.Failures.NoteWorkFailure(run.Plugin.Folder, work.FailureKey, $"the {Subject} failed: {reason}");
        }

        return reason;
    }

    /// <summary>Cancels the call at its timeout, or when it holds up a reload for too long.</summary>
    /// <returns>Why it was cancelled, or null. A handler that then returns early has not done its work either.</returns>
    private async Task<string?> SuperviseAsync(RunnerCall call, Task ended)
    {
        var deadline = Task.WhenAny(ended, run.Closed).WaitAsync(Limit, env.Time);
        if (await CompletesAsync(deadline))
        {
            if (await CompletesAsync(ended.WaitAsync(options.DrainTimeout, env.Time)))
            {
                return null;
            }

            call.Cancel();
            await CompletesAsync(ended.WaitAsync(options.CancelGrace, env.Time));
            return Stopped;
        }

        call.Cancel();
        run.LogStacks($"{Subject} passed its timeout");
        if (!await agent.Commits.CompletesWithinAsync(ended, env.Options.StuckGrace))
        {
            agent.Fault(run.Number, $"{Subject}: {TimedOut}, and did not stop when it was cancelled");
        }

        return TimedOut;
    }

    private static async Task<bool> CompletesAsync(Task limited)
    {
        await limited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return limited.IsCompletedSuccessfully;
    }

    private async Task<(string? Error, string? Details)> ReadErrorAsync(RunnerCall call)
    {
        try
        {
            await call.Reply.WaitAsync(LastResponseTimeout, env.Time);
            return (null, null);
        }
        catch (ModuleCallException error)
        {
            return (error.Message is { Length: > 0 } message ? message : "no reason given", error.Traceback);
        }
        catch (Exception error) when (error is RpcException or TimeoutException or OperationCanceledException)
        {
            return (run.Closed.IsCompleted ? Stopped : Exited, null);
        }
    }
}
