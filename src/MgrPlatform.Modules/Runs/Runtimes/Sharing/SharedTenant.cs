using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;

namespace MgrPlatform.Modules.Runs.Runtimes.Sharing;

/// <summary>One run inside mgrp-shared, as the host sees it.</summary>
internal sealed class SharedTenant(SharedProcess process, RunLaunch launch) : IRunProcess
{
    private readonly TaskCompletionSource<string?> _admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableList<Task> _calls = []; // Those in progress, and those that have ended since the last call or ping.
    private int _sending;

    public long Number { get; } = Launcher.NextId();

    public Plugin Plugin => launch.Start.Plugin;

    public int MemoryLimitMib => launch.Start.CurrentLimits().MemoryMib;

    public int? Id => process.Launcher.Id;

    public IReadOnlyList<int> Processes => Id is { } id ? [id] : [];

    /// <summary>Null, or why the module cannot run in the shared process.</summary>
    public Task<string?> Admitted => _admitted.Task;

    public Task<string> Exited => _exited.Task;

    /// <summary>Whether it ended with the process because of another module's fault.</summary>
    public bool IsBlameless { get; private set; }

    /// <summary>Whether a call from the host has no response yet.</summary>
    public bool IsCalled => Volatile.Read(ref _sending) > 0 || Volatile.Read(ref _calls).Exists(IsUnanswered);

    /// <summary>The timestamp at which its serve was started.</summary>
    public long Served { get; private set; }

    public ProcessUsage? Usage => process.UsageOf(this);

    /// <summary>A call counts from before it is sent, because it can crash the process before the sending thread continues.</summary>
    public RunnerCall Track(string method, Func<RunnerCall> send)
    {
        Served = method == "start" ? Stopwatch.GetTimestamp() : Served;
        ImmutableInterlocked.Update(ref _calls, static calls => calls.FindAll(IsUnanswered));
        if (method == "ping")
        {
            return send();
        }

        Interlocked.Increment(ref _sending);
        try
        {
            var call = send();
            ImmutableInterlocked.Update(ref _calls, calls => call.IsUnsent ? calls : calls.Add(call.Reply));
            return call;
        }
        finally
        {
            Interlocked.Decrement(ref _sending);
        }
    }

    public void OnEvent(JsonElement news)
    {
        _admitted.TrySetResult(news.TryGetProperty("refused", out var reason) ? reason.GetString() : null);
        if (news.TryGetProperty("text", out var text))
        {
            launch.Print(news.GetProperty("stream").GetInt32(), text.GetString()!);
        }
        else if (!news.TryGetProperty("pid", out _))
        {
            _exited.TrySetResult(news.TryGetProperty("exit", out _) ? IRunProcess.Describe(news) : "it was refused");
        }
    }

    public void EndWithProcess(string reason, bool isBlameless)
    {
        IsBlameless = isBlameless && !Exited.IsCompleted;
        _admitted.TrySetResult(null);
        _exited.TrySetResult(reason);
    }

    public void Kill()
    {
        if (!Exited.IsCompleted)
        {
            process.Launcher.Order(Number, []);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await process.ReleaseAsync(this);
    }

    /// <summary>A call that the end of the connection cuts off stays unanswered.</summary>
    private static bool IsUnanswered(Task call) => !call.IsCompleted || call.Exception?.InnerException is RpcException;
}
