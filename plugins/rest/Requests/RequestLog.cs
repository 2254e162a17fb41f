using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Requests;

/// <summary>Runs clients' change requests and keeps a bounded history of them. The oldest completed requests are dropped first.</summary>
internal sealed class RequestLog(ModuleHost host, MapWatch watch)
{
    private const int MaxKept = 4096;
    private const int MaxRunning = 1024;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly LinkedList<UserRequest> _requests = new();
    private readonly HashSet<Task> _running = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<UserRequest> List()
    {
        lock (_gate)
        {
            return [.. _requests];
        }
    }

    public UserRequest? Find(string id) => List().FirstOrDefault(request => request.Id == id);

    /// <summary>Starts a change and returns at once.</summary>
    /// <param name="audited">One for each of the plan's commands.</param>
    /// <param name="stopping">Ends the wait, not the change, when the module stops.</param>
    public UserRequest Submit(ChangePlan plan, Queue<AuditedCommand> audited, CancellationToken stopping)
    {
        var request = new UserRequest(plan.Headline, host.Time.GetUtcNow());
        lock (_gate)
        {
            if (_running.Count >= MaxRunning)
            {
                throw new ProblemException(
                    StatusCodes.Status503ServiceUnavailable,
                    $"the limit of {MaxRunning} running requests is reached; retry when one has completed");
            }

            _requests.AddFirst(request);
            while (_requests.Count > MaxKept && _requests.Last is { Value.IsComplete: true })
            {
                _requests.RemoveLast();
            }

            var task = RunAsync(request, plan, audited, stopping);
            _running.Add(task);
            _ = task.ContinueWith(Ended, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }

        return request;
    }

    /// <summary>Waits for the running requests, which must already have been cancelled.</summary>
    public Task WhenIdleAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_running);
        }
    }

    private void Ended(Task task)
    {
        lock (_gate)
        {
            _running.Remove(task);
        }
    }

    private async Task RunAsync(UserRequest request, ChangePlan plan, Queue<AuditedCommand> audited, CancellationToken stopping)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        string? error = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(Limit);
        try
        {
            error = await CarryOutAsync(request, plan, audited, limit.Token);
        }
        catch (OperationCanceledException)
        {
            error = stopping.IsCancellationRequested
                ? "the module stopped before the change was confirmed; it may still take effect"
                : $"the change was not confirmed within {Limit.TotalMinutes} minutes; it may still take effect";
        }
        catch (ModuleCallException refused)
        {
            error = refused.Message;
        }

        await AuditedCommand.RecordUnsentAsync(audited).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        request.Complete(error, host.Time.GetUtcNow());
    }

    private async Task<string?> CarryOutAsync(
        UserRequest request, ChangePlan plan, Queue<AuditedCommand> audited, CancellationToken cancellationToken)
    {
        foreach (var command in plan.Commands)
        {
            request.Report($"running: {command["prefix"]}");
            var reply = await audited.Dequeue().WatchAsync(
                async () => await host.SendCommandAsync(CephTarget.Mon, (JsonObject)command.DeepClone(), cancellationToken));
            if (!reply.IsSuccess)
            {
                return reply.Status.Length > 0 ? reply.Status : $"{command["prefix"]} failed with {reply.Code}";
            }
        }

        if (plan.ChangesOsdMap)
        {
            var epoch = await NewestEpochAsync(cancellationToken);
            request.Report($"waiting for OSD map {epoch}");
            await UntilAsync("osd_map", map => Integer(map, "epoch") >= epoch, cancellationToken);
        }

        if (plan.CreatesPlacementGroups)
        {
            request.Report("waiting for placement groups to be created");
            await UntilAsync("pg_summary", static summary => !IsCreating(summary), cancellationToken);
        }

        return null;
    }

    private async Task<long> NewestEpochAsync(CancellationToken cancellationToken)
    {
        var reply = await host.SendCommandAsync(
            CephTarget.Mon, new JsonObject { ["prefix"] = "osd stat", ["format"] = "json" }, cancellationToken);
        if (!reply.IsSuccess)
        {
            throw new ModuleCallException(reply.Code, $"osd stat failed: {reply.Status}");
        }

        var stat = JsonElement.Parse(reply.Output);
        return stat.TryGetProperty("osdmap", out var nested) ? Integer(nested, "epoch") : Integer(stat, "epoch");
    }

    private async Task UntilAsync(string document, Func<JsonElement, bool> isSeen, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = watch.Next;
            if (await host.GetAsync(document, cancellationToken) is { } current && isSeen(current.Root))
            {
                return;
            }

            await next.WaitAsync(cancellationToken);
        }
    }

    private static bool IsCreating(JsonElement summary) =>
        summary.TryGetProperty("all", out var states)
        && states.EnumerateObject().Any(
            static state => state.Name.Contains("creating", StringComparison.Ordinal) && state.Value.GetInt64() > 0);

    private static long Integer(JsonElement map, string name) =>
        map.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.Number ? value.GetInt64() : 0;
}
