using System.Text.Json;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Settings;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Schedules;

/// <summary>One <c>schedule</c> request. It lasts until the handler has returned or its process is gone, so runs never overlap.</summary>
internal sealed class ScheduleCall(
    HostEnvironment env, ScheduleOptions options, ActionTriggers triggers, ModuleAgent agent, ModuleRun run, ScheduleDeclaration schedule)
{
    public const string Stopped = "it was interrupted, because the module was stopped or reloaded";

    private const string Exited = "it was interrupted, because the module exited";
    private const int MaxErrorLength = 500;

    /// <summary>A response that was sent just before the process exited may still be in transit.</summary>
    private static readonly TimeSpan LastResponseTimeout = TimeSpan.FromSeconds(1);

    private TimeSpan Limit => run.IsAttached ? Timeout.InfiniteTimeSpan : schedule.Timeout;

    /// <returns><see cref="ScheduleInput.Finished"/> or <see cref="ScheduleInput.NotStarted"/>.</returns>
    public async Task<ScheduleInput> RunAsync(ScheduleEffect.Start start)
    {
        if (run.Runner.Ended.IsCompleted || !run.TryEnter())
        {
            return new ScheduleInput.NotStarted();
        }

        using var trigger = triggers.Begin(agent.Name, "schedule", schedule.Name, start.IsManual ? " (manual)" : "");
        RunnerCall call;
        Task ended;
        string? cancelled;
        try
        {
            call = run.Runner.Begin("schedule", writer => Write(writer, start));
            if (call.Answer.Exception?.InnerException is RpcException)
            {
                return new ScheduleInput.NotStarted();
            }

            ended = Task.WhenAny(call.Answer, run.Runner.Ended);
            cancelled = await SuperviseAsync(call, ended);
        }
        finally
        {
            run.Leave(); // From here on, a reload shuts the run down without waiting for the handler.
        }

        await ended;
        var (error, details) = await ReadErrorAsync(call);
        if ((cancelled ?? error) is not { } failure)
        {
            return new ScheduleInput.Finished("");
        }

        agent.Log.Write(LogLevel.Error, ModuleLog.HostSource, $"the schedule '{schedule.Name}' failed: {cancelled ?? details ?? error}");
        agent.Account.SetLastError($"schedule '{schedule.Name}': {failure}", env.Time.GetUtcNow());
        var reason = ModuleText.Cut(agent.Secrets.Apply(failure), MaxErrorLength);
        if (!run.Closed.IsCompleted && failure != Exited)
        {
            agent.Runs.Failures.NoteWorkFailure(run.Plugin.Folder, schedule.Name, $"the schedule '{schedule.Name}' failed: {reason}");
        }

        return new ScheduleInput.Finished(reason);
    }

    /// <summary>Cancels the call at its timeout, or when it holds up a reload for too long.</summary>
    /// <returns>Why it was cancelled, or null. A handler that then returns early has not done its work either.</returns>
    private async Task<string?> SuperviseAsync(RunnerCall call, Task ended)
    {
        var deadline = Task.WhenAny(ended, run.Closed).WaitAsync(Limit, env.Time);
        if (await CompletesAsync(deadline))
        {
            if (await CompletesAsync(ended.WaitAsync(options.ScheduleDrain, env.Time)))
            {
                return null;
            }

            call.Cancel();
            await CompletesAsync(ended.WaitAsync(options.ScheduleCancelGrace, env.Time));
            return Stopped;
        }

        var error = $"it did not finish within its timeout of {schedule.Timeout.TotalSeconds:0.###} s";
        call.Cancel();
        run.Runner.DumpStacks();
        if (!await CompletesAsync(ended.WaitAsync(env.Options.StuckGrace, env.Time)))
        {
            agent.Fault(run.Number, $"schedule '{schedule.Name}': {error}, and did not stop when it was cancelled");
        }

        return error;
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
            await call.Answer.WaitAsync(LastResponseTimeout, env.Time);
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

    private void Write(Utf8JsonWriter writer, ScheduleEffect.Start start)
    {
        writer.WriteString("name", schedule.Name);
        writer.WriteNumber("due", start.Due.ToUnixTimeMilliseconds() / 1000.0);
        if (start.Previous is { } previous)
        {
            writer.WriteNumber("previous", previous.ToUnixTimeMilliseconds() / 1000.0);
        }
        else
        {
            writer.WriteNull("previous");
        }

        writer.WriteString("trigger", start.IsManual ? "manual" : "timer");
        writer.WriteNumber("deadline_ms", run.IsAttached ? int.MaxValue : (long)Math.Max(1, schedule.Timeout.TotalMilliseconds));
    }
}
